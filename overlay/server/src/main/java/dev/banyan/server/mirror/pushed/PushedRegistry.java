package dev.banyan.server.mirror.pushed;

import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.Loopback;
import dev.banyan.server.mirror.common.MirrorUsers;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.oci.RegistryQuery;
import dev.banyan.server.mirror.setup.DockerDaemonConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the requests for pushed images. They are served on {@code banyan.mirror.port} to requests that name no
 * registry. A request that names a registry gets a pushed image only if {@code banyan.mirror.pushed-names} covers the
 * image's name.
 *
 * @param pending gives access to this member's images, and fetches the parts that the member has not stored yet
 */
public record PushedRegistry(MirrorSettings settings, PendingImages pending) {
    private static final Logger LOG = LoggerFactory.getLogger(PushedRegistry.class);

    /**
     * Responds and returns true if the request is for a pushed image, or names no registry and has a valid API path.
     * Otherwise sends nothing, and returns false.
     */
    public boolean serve(HttpExchange exchange, int port) throws IOException {
        Optional<String> registry = Optional.ofNullable(settings.ports().get(port))
                .map(Registry::name)
                .or(() -> RegistryQuery.namespace(exchange).map(name -> name.toLowerCase(Locale.ROOT)))
                .filter(name -> !Loopback.isLocalPort(port, name));
        Optional<RegistryPath> path = RegistryPath.parse(exchange.uri().getPath());
        if (registry.isPresent()) {
            if (path.isEmpty() || !isOverridden(registry.get(), path.get())) {
                return false;
            }
            return serve(exchange, registry.get(), path.get(), /* isOverride= */ true);
        }
        exchange.responseHeaders().set("Docker-Distribution-Api-Version", "registry/2.0");
        if (path.isPresent()
                && mayMeanDockerHub(exchange, path.get())
                && !isOverridden(Registry.DOCKER_HUB, path.get())) {
            ErrorResponse.send(
                    exchange,
                    Status.NOT_FOUND,
                    "this may be a request for Docker Hub; Docker's registry-mirrors must name a port of"
                            + " banyan.mirror.ports, and a pushed image is named without library/");
            return true;
        }
        if (exchange.uri().getPath().matches("/v2/?")) {
            exchange.respond(Status.OK, 0);
            return true;
        }
        return path.isPresent() && serve(exchange, "localhost", path.get(), /* isOverride= */ false);
    }

    /**
     * Serves a request from the pushed images, and returns whether it has responded. First waits until this member
     * knows the latest pushes, unless the request is for a digest that can already be served.
     *
     * @param isOverride whether the request names a mirrored registry, which serves the request if no pushed image does
     */
    private boolean serve(HttpExchange exchange, String registry, RegistryPath path, boolean isOverride)
            throws IOException {
        if (path.hasDigest() && !path.kind().equals(RegistryPath.REFERRERS)) {
            PushedPull digestPull = newPull(exchange, registry, path);
            if (respondIfForbidden(exchange, digestPull) || digestPull.serve()) {
                return true;
            }
        }
        Optional<String> staleReason;
        try {
            staleReason = pending.memberImages().awaitCurrent();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        PushedPull upToDatePull = newPull(exchange, registry, path);
        return respondIfForbidden(exchange, upToDatePull)
                || (staleReason.isPresent()
                        ? upToDatePull.respondUnavailable(staleReason.get())
                        : isOverride
                                ? serveOverride(upToDatePull)
                                : upToDatePull.serve() || respondNotFound(upToDatePull));
    }

    private static boolean respondNotFound(PushedPull pull) throws IOException {
        String message = new PushedName(pull.path().name(), pull.path().reference())
                + " has not been pushed to this member, and the request names no registry in banyan.mirror; see 'banyan image list'";
        if (pull.images().isEmpty()) {
            ErrorResponse.send(pull.exchange(), Status.NOT_FOUND, "NAME_UNKNOWN", message);
        } else {
            ErrorResponse.send(pull.exchange(), Status.NOT_FOUND, message);
        }
        return true;
    }

    /** Responds with 403 if the repository has pushed images that the client's user may not read. */
    private boolean respondIfForbidden(HttpExchange exchange, PushedPull pull) throws IOException {
        Optional<String> refusal = pull.images().isEmpty()
                ? Optional.empty()
                : new MirrorUsers(settings.users()).refusal(exchange, "pushed images are");
        if (refusal.isPresent()) {
            ErrorResponse.send(exchange, Status.FORBIDDEN, "DENIED", refusal.get());
        }
        return refusal.isPresent();
    }

    /** Serves pushed content in place of a registry's. Declines to send an empty list of referrers, which would hide the registry's list. */
    private static boolean serveOverride(PushedPull pull) throws IOException {
        return (!pull.path().kind().equals(RegistryPath.REFERRERS) || new PushedReferrers(pull).hasReferrers())
                && pull.serve();
    }

    /** Guesses from the image name and Docker's configuration, because Docker's requests to a Hub mirror and to a registry look the same. */
    private boolean mayMeanDockerHub(HttpExchange exchange, RegistryPath path) {
        if (!exchange.header("User-Agent").orElse("").startsWith("docker/")
                || !path.name().matches("[^./]+/.+")) {
            return false;
        }
        try {
            return path.name().matches("library/[^/]+")
                    || DockerDaemonConfig.read(Path.of("/etc"))
                            .mirrors()
                            .contains(exchange.header("Host").orElse(""));
        } catch (IOException e) {
            LOG.debug("cannot read Docker's mirrors", e);
            return false;
        }
    }

    /** Whether pushed images take precedence over a registry. Never for a list of tags, which would then lack the registry's tags. */
    private boolean isOverridden(String registry, RegistryPath path) {
        return !path.kind().equals(RegistryPath.TAGS)
                && settings.pushedNames().stream()
                        .anyMatch(prefix -> (registry + "/" + path.name() + "/").startsWith(prefix + "/"));
    }

    private PushedPull newPull(HttpExchange exchange, String registry, RegistryPath path) {
        String repository = PushedName.repositoryOf(registry, path.name());
        return new PushedPull(
                exchange,
                path,
                pending.memberImages().servedImages(repository),
                Optional.of(new PushedPull.GroupSource(pending, repository)));
    }
}
