package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.mirror.common.Loopback;
import dev.banyan.server.mirror.common.MirrorUsers;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.common.StoredResponses;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import dev.banyan.server.mirror.pushed.PushedRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registry mirror's HTTP handler. Validates each request, and serves it from the pushed images or a mirrored registry. Thread-safe. */
public final class RegistryMirror {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryMirror.class);

    private final MirrorSettings settings;
    private final Function<Registry, RegistryClient> newClient;
    private final Map<Registry, RegistryClient> clients = new ConcurrentHashMap<>();
    private final Tags tags;
    private final PushedRegistry pushed;

    RegistryMirror(
            MirrorSettings settings, Function<Registry, RegistryClient> newClient, Tags tags, PushedRegistry pushed) {
        this.settings = settings;
        this.newClient = newClient;
        this.tags = tags;
        this.pushed = pushed;
    }

    /** Creates a mirror that downloads manifests and blobs through {@code group}. */
    public static RegistryMirror of(
            MirrorSettings settings,
            Supplier<FetchRequests> group,
            FetchResources fetchResources,
            StoredResponses stored,
            PushedRegistry pushed) {
        Function<String, CompletionStage<FetchedContent>> fetchCached =
                key -> group.get().fetchCached(key);
        Function<Registry, RegistryClient> newClient = registry -> {
            Duration lifetime = settings.withoutOrigin() ? Duration.ZERO : settings.publicMaxAge();
            PublicImages images =
                    new PublicImages(registry, lifetime, settings.publicTags(), fetchResources, stored, fetchCached);
            CheckedDownloads downloads = new CheckedDownloads(group, fetchResources, images);
            return new RegistryClient(
                    registry,
                    fetchResources,
                    downloads,
                    images,
                    fetchResources.settings().reuseAuthorization());
        };
        return new RegistryMirror(
                settings, newClient, new Tags(settings.withoutOrigin(), fetchCached, fetchResources), pushed);
    }

    /** Returns the handler for one of the configured ports. */
    public HttpHandler handler(int port) {
        return exchange -> handle(exchange, port);
    }

    private void handle(HttpExchange exchange, int port) throws IOException {
        try {
            validateAndServe(exchange, port);
        } catch (RuntimeException e) {
            LOG.error("the mirror failed to serve {}", exchange.uri().getRawPath(), e);
            ErrorResponse.send(exchange, Status.BAD_GATEWAY, "the mirror failed; see the node's log");
        }
    }

    private void validateAndServe(HttpExchange exchange, int port) throws IOException {
        // Echo the ns query parameter, which names the registry. A port dedicated to one registry ignores it.
        RegistryQuery.namespace(exchange)
                .filter(name -> !settings.ports().containsKey(port) && Registry.isName(name.toLowerCase(Locale.ROOT)))
                .ifPresent(name -> exchange.responseHeaders().set("OCI-Namespace", name));
        if (!exchange.method().equals("GET") && !exchange.isHead()) {
            exchange.responseHeaders().set("Allow", "GET, HEAD");
            ErrorResponse.send(
                    exchange,
                    Status.METHOD_NOT_ALLOWED,
                    "the mirror is read-only; push to the registry or to a node's remote port, or use 'banyan image push'");
        } else if (!Loopback.hasLoopbackHost(exchange)) {
            ErrorResponse.send(exchange, Status.FORBIDDEN, "address the mirror as 127.0.0.1 or localhost");
        } else if (Loopback.isFromNode(exchange)) {
            ErrorResponse.send(
                    exchange,
                    Status.LOOP_DETECTED,
                    "UNSUPPORTED",
                    "request loop: a registry in banyan.mirror points to a mirror");
        } else if (!pushed.serve(exchange, port)) {
            serveMirrored(exchange, port);
        }
    }

    private void serveMirrored(HttpExchange exchange, int port) throws IOException {
        Optional<Registry> registry = registry(exchange, port);
        if (registry.isEmpty()) {
            ErrorResponse.send(
                    exchange,
                    Status.NOT_FOUND,
                    "NAME_UNKNOWN",
                    exchange.uri().getPath().startsWith("/v2")
                            ? "this registry is not listed in banyan.mirror"
                            : "this port serves container images below /v2/; pull them with a container runtime");
        } else {
            route(new Pull(exchange, clients.computeIfAbsent(registry.get(), newClient)));
        }
    }

    /** The registry to which this port is dedicated, or else the configured registry that the request names. */
    private Optional<Registry> registry(HttpExchange exchange, int port) {
        return Optional.ofNullable(settings.ports().get(port))
                .or(() -> RegistryQuery.namespace(exchange)
                        .map(name -> settings.registries().get(name.toLowerCase(Locale.ROOT))));
    }

    private void route(Pull pull) throws IOException {
        Optional<Resource> resource = resource(pull);
        MirrorUsers users = new MirrorUsers(settings.users());
        Optional<String> refusal = pull.registryClient().hasClientCertificate()
                ? users.refusal(pull.exchange(), "a registry for which the node has a client certificate is")
                : Optional.empty();
        if (refusal.isPresent()) {
            ErrorResponse.send(pull.exchange(), Status.FORBIDDEN, refusal.get());
        } else if (resource.isPresent()) {
            boolean withoutOrigin = settings.withoutOrigin()
                    && users.refusal(pull.exchange(), "cached images are").isEmpty();
            new Failover(pull, resource.get(), withoutOrigin).serve();
        } else {
            ErrorResponse.send(
                    pull.exchange(), Status.NOT_FOUND, "NAME_INVALID", "this path is not part of the pull API");
        }
    }

    /** Returns the requested resource. Counts the request, or reports the count if the request is a ping. */
    private Optional<Resource> resource(Pull pull) {
        String target = pull.exchange().uri().getPath();
        if (target.equals("/v2/") || target.equals("/v2")) {
            pull.exchange()
                    .responseHeaders()
                    .set(
                            Ping.REQUEST_COUNT_HEADER,
                            pull.registryClient().requestCount().get());
            return Optional.of(new Ping(pull));
        }
        pull.registryClient().requestCount().incrementAndGet();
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
