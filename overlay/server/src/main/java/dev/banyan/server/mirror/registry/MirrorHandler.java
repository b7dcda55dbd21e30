package dev.banyan.server.mirror.registry;

import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.mirror.common.Loopback;
import dev.banyan.server.mirror.common.MirrorUsers;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import dev.banyan.server.mirror.pushed.PushedRegistry;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the requests on one port of the mirror, and routes them by the OCI distribution specification. */
final class MirrorHandler implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorHandler.class);

    private final MirrorSettings settings;
    private final int port;
    private final Function<Registry, RegistryClient> clients;
    private final Tags tags;
    private final PushedRegistry pushed;

    MirrorHandler(
            MirrorSettings settings,
            int port,
            Function<Registry, RegistryClient> clients,
            Tags tags,
            PushedRegistry pushed) {
        this.settings = settings;
        this.port = port;
        this.clients = clients;
        this.tags = tags;
        this.pushed = pushed;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try {
            check(exchange);
        } catch (RuntimeException e) {
            LOG.error("the mirror failed to serve {}", exchange.uri().getRawPath(), e);
            ErrorResponse.send(exchange, Status.BAD_GATEWAY, "UNKNOWN", "the mirror failed; see the node's log");
        }
    }

    private void check(HttpExchange exchange) throws IOException {
        // A dedicated port ignores the parameter.
        RegistryQuery.namespace(exchange)
                .filter(name -> !settings.ports().containsKey(port) && Registry.isName(name.toLowerCase(Locale.ROOT)))
                .ifPresent(name -> exchange.responseHeaders().set("OCI-Namespace", name));
        if (!exchange.method().equals("GET") && !exchange.isHead()) {
            exchange.responseHeaders().set("Allow", "GET, HEAD");
            ErrorResponse.send(
                    exchange,
                    Status.METHOD_NOT_ALLOWED,
                    "UNSUPPORTED",
                    "the mirror is read-only; push to the registry or to a node's remote port, or use 'banyan image push'");
        } else if (!Loopback.isHostOf(exchange)) {
            ErrorResponse.send(exchange, Status.FORBIDDEN, "DENIED", "address the mirror as 127.0.0.1 or localhost");
        } else if (Loopback.isFromNode(exchange)) {
            ErrorResponse.send(
                    exchange,
                    Status.LOOP_DETECTED,
                    "UNSUPPORTED",
                    "request loop: a registry in banyan.mirror points to a mirror");
        } else if (!pushed.serve(exchange, port)) {
            mirror(exchange);
        }
    }

    private void mirror(HttpExchange exchange) throws IOException {
        Optional<Registry> registry = registry(exchange);
        if (registry.isEmpty()) {
            ErrorResponse.send(
                    exchange,
                    Status.NOT_FOUND,
                    "NAME_UNKNOWN",
                    exchange.uri().getPath().startsWith("/v2")
                            ? "this registry is not listed in banyan.mirror"
                            : "this port serves container images below /v2/; pull them with a container runtime");
        } else {
            route(new Pull(exchange, clients.apply(registry.get())));
        }
    }

    /** The registry of this port, or the configured one that the client names. */
    private Optional<Registry> registry(HttpExchange exchange) {
        return Optional.ofNullable(settings.ports().get(port))
                .or(() -> RegistryQuery.namespace(exchange)
                        .map(name -> settings.registries().get(name.toLowerCase(Locale.ROOT))));
    }

    private void route(Pull pull) throws IOException {
        Optional<Resource> resource = resource(pull);
        MirrorUsers users = new MirrorUsers(settings.users());
        Optional<String> refusal = pull.client().hasClientCertificate()
                ? users.refusal(pull.exchange(), "a registry for which the node has a client certificate is")
                : Optional.empty();
        if (refusal.isPresent()) {
            ErrorResponse.send(pull.exchange(), Status.FORBIDDEN, "DENIED", refusal.get());
        } else if (resource.isPresent()) {
            boolean withoutOrigin = settings.withoutOrigin()
                    && users.refusal(pull.exchange(), "cached images are").isEmpty();
            new Failover(pull, resource.get(), withoutOrigin).serve();
        } else {
            ErrorResponse.send(
                    pull.exchange(), Status.NOT_FOUND, "NAME_INVALID", "this path is not part of the pull API");
        }
    }

    private Optional<Resource> resource(Pull pull) {
        String target = pull.exchange().uri().getPath();
        if (target.equals("/v2/") || target.equals("/v2")) {
            pull.exchange()
                    .responseHeaders()
                    .set(Ping.REQUEST_COUNT, pull.client().requestCount().get());
            return Optional.of(new Ping(pull));
        }
        pull.client().requestCount().incrementAndGet();
        Optional<Resource> signatures = Signatures.parse(pull, target);
        return signatures.isPresent() ? signatures : RegistryPath.parse(target).map(path -> resource(pull, path));
    }

    private Resource resource(Pull pull, RegistryPath path) {
        if (path.kind().equals(RegistryPath.MANIFESTS)) {
            return new Manifest(pull, path, tags);
        }
        boolean isShareable = path.kind().equals(RegistryPath.BLOBS) && path.hasDigest();
        return isShareable ? new Blob(pull, path) : new Uncached(pull, path);
    }
}
