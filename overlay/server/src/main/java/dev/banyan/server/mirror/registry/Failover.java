package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.RegistryQuery;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one request so that a pull that works without the mirror also works with the mirror. That matters most for podman and CRI-O, which ask
 * no other host for blobs once they have the manifest. The response is the first of these that is available:
 *
 * <ol>
 *   <li>the content from the group, after the registry has authorized the client;
 *   <li>the registry's response to the client's own request;
 *   <li>during an outage, cached content that is public, or any cached content with {@code serve-without-origin};
 *   <li>for a blob, the registry's redirect, if this node cannot follow it;
 *   <li>the failure.
 * </ol>
 */
final class Failover {
    private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

    /**
     * With {@code serve-without-origin}, how long to wait for the registry before trying the cache. Clients would give
     * up before the usual timeout expires.
     */
    private static final Duration STALLED_AFTER = Duration.ofSeconds(10);

    private final Pull pull;
    private final HttpExchange exchange;
    private final Resource resource;
    private final boolean serveWithoutOrigin;

    private boolean hasTriedCache;
    /** Where the registry redirected the client's own request for a blob, if this node could not follow. */
    private Optional<URI> unfollowedRedirect = Optional.empty();

    Failover(Pull pull, Resource resource, boolean serveWithoutOrigin) {
        this.pull = pull;
        this.exchange = pull.exchange();
        this.resource = resource;
        this.serveWithoutOrigin = serveWithoutOrigin;
    }

    /** @throws IOException if the response must be aborted */
    void serve() throws IOException {
        try {
            if (pull.registryClient().health().isResponsive()) {
                serveWhileResponsive();
            } else {
                serveWhileUnresponsive();
            }
        } catch (OriginException e) {
            if (exchange.isCommitted()) {
                throw e;
            }
            if (!e.isOutage() || !serveDuringOutage(String.valueOf(e.getMessage()), e.status())) {
                redirectOrFail(e);
            }
        }
    }

    private void serveWhileResponsive() throws IOException {
        pull.limitWait(serveWithoutOrigin ? Optional.of(STALLED_AFTER) : Optional.empty());
        try {
            serveFromGroupOrRegistry();
        } catch (Pull.StalledException e) {
            pull.registryClient().health().recordStall();
            serveWhileUnresponsive();
        }
    }

    private void serveWhileUnresponsive() throws IOException {
        if (serveDuringOutage("the registry does not respond", 0)) {
            return;
        }
        if (pull.registryClient().health().isDown() && canClientFallBack()) {
            String message = "the registry did not respond to an earlier request, and still does not" + outageAdvice();
            pull.registryClient().warn(message);
            ErrorResponse.send(exchange, Status.SERVICE_UNAVAILABLE, message);
            return;
        }
        pull.limitWait(Optional.empty());
        serveFromGroupOrRegistry();
    }

    /** For blobs, only containerd tries another host. It is recognized by the registry name in its query string. */
    private boolean canClientFallBack() {
        return !(resource instanceof Blob) || RegistryQuery.namespace(exchange).isPresent();
    }

    private void serveFromGroupOrRegistry() throws IOException {
        if (tryServeFromGroup()) {
            return;
        }
        try (OriginResponse response = forward()) {
            boolean isFromRegistry = OriginClient.isSameServer(resource.uri(), response.uri());
            if (response.status() == Status.UNAUTHORIZED && !isFromRegistry) {
                handleForeignChallenge(response.uri());
            } else if (!Status.isOutage(response.status())
                    || !serveDuringOutage("the registry returned " + response.status(), response.status())) {
                exchange.responseHeaders().set("WWW-Authenticate", isFromRegistry ? challenges(response) : List.of());
                resource.relay(response);
            }
        }
    }

    /**
     * Returns the challenges to relay. If the registry's URL adds a prefix to repository names, podman requests a token
     * for the unprefixed name. Adding the error {@code insufficient_scope} makes it use the registry's scope instead.
     */
    private List<String> challenges(OriginResponse response) {
        List<String> fields = response.headers("WWW-Authenticate");
        boolean clientOmitsPrefix = pull.registry().hasApiPath()
                && RegistryQuery.namespace(exchange).isEmpty();
        return clientOmitsPrefix
                ? fields.stream().map(Challenge::withInsufficientScope).toList()
                : fields;
    }

    /**
     * Handles a redirect to a second registry that requires a token: sends that redirect for a blob, and otherwise 502.
     * The challenge is not relayed: the client would answer with the first registry's password, and the token would not
     * be forwarded across the redirect.
     */
    private void handleForeignChallenge(URI target) throws IOException {
        String message = Challenge.redirectError(target) + "; mirror that registry instead";
        pull.registryClient().warn(message);
        if (resource instanceof Blob) {
            redirect(target);
        } else {
            ErrorResponse.send(exchange, Status.BAD_GATEWAY, message);
        }
    }

    private void redirect(URI target) throws IOException {
        exchange.responseHeaders().set("Location", target.toASCIIString());
        exchange.respond(Status.TEMPORARY_REDIRECT, 0);
    }

    private boolean tryServeFromGroup() throws IOException {
        try {
            return resource.serveFromGroup();
        } catch (GroupException | OriginException e) {
            if (exchange.isCommitted()) {
                throw e;
            }
            if (e.getCause() instanceof CheckedDownloads.RefusedException refusal) {
                return honourRetryAfter(refusal);
            }
            Optional<OriginException> originFailure = OriginException.findIn(e);
            if (originFailure.isPresent() && !isWorthForwarding(originFailure.get())) {
                throw originFailure.get();
            }
            if (originFailure.isEmpty()) {
                LOG.warn("relaying {} without the group: {}", exchange.uri().getRawPath(), e.getMessage());
            }
            return false;
        }
    }

    /** For an outage with {@code Retry-After}, responds from the cache or with the refusal, and returns true. */
    private boolean honourRetryAfter(CheckedDownloads.RefusedException refusal) throws IOException {
        boolean asksToWait = Status.isOutage(refusal.status) && !refusal.retryAfter.isEmpty();
        String message = String.valueOf(refusal.getMessage());
        if (asksToWait && !serveDuringOutage(message, refusal.status)) {
            pull.registryClient().warn(message);
            exchange.responseHeaders().set("Retry-After", refusal.retryAfter);
            ErrorResponse.send(exchange, refusal.status, message);
        }
        return asksToWait;
    }

    /**
     * Whether to forward the client's request after the mirror's own request (usually its access check) has failed. The
     * client's request may still succeed, but forwarding it must not ignore a delay that the registry asked for, or
     * make the client wait a second time for the timeout that the user set.
     */
    private static boolean isWorthForwarding(OriginException failure) {
        boolean isTimeout = failure.getCause() instanceof InterruptedIOException;
        boolean asksToWait = failure.isOutage() && failure.retryAfter().isPresent();
        return !asksToWait && (!isTimeout || failure.redirectTarget().isPresent());
    }

    private OriginResponse forward() throws IOException {
        try {
            return pull.forward(resource.uri());
        } catch (OriginException e) {
            // A client that treats the mirror as insecure may also skip the TLS checks of the redirect's target. So it
            // is redirected only for blobs, whose digests it verifies.
            unfollowedRedirect = e.redirectTarget().filter(_ -> resource instanceof Blob);
            throw e;
        }
    }

    /** Serves from the cache during an outage, if allowed, and returns whether it did. {@code status} is the registry's; 0 if none. */
    private boolean serveDuringOutage(String outage, int status) throws IOException {
        // A rate limit does not justify a cached public image: the client may get the current tag from another host.
        boolean isAllowed = serveWithoutOrigin
                || (pull.registryClient().publicImages().isEnabled() && status != Status.TOO_MANY_REQUESTS);
        if (!isAllowed || hasTriedCache || MirroredHeaders.hasCacheDirective(exchange, "no-cache")) {
            return false;
        }
        hasTriedCache = true;
        pull.limitWait(Optional.empty());
        pull.registryClient()
                .warn(outage
                        + (serveWithoutOrigin
                                ? "; serving cached content without authorization"
                                : "; serving only cached public images"));
        try {
            return serveWithoutOrigin ? resource.serveCached() : resource.servePublic();
        } catch (GroupException e) {
            if (exchange.isCommitted()) {
                throw e;
            }
            LOG.debug("{} is not cached", exchange.uri().getRawPath(), e);
            return false;
        }
    }

    private void redirectOrFail(OriginException failure) throws IOException {
        String message = failure.getMessage() + advice(failure);
        if (unfollowedRedirect.isPresent()) {
            pull.registryClient().warn(message + "; redirecting the client there");
            redirect(unfollowedRedirect.get());
        } else {
            pull.registryClient().warn(message);
            ErrorResponse.send(exchange, failure, message);
        }
    }

    private String advice(OriginException failure) {
        if (failure.isTlsUnsupported() && failure.redirectTarget().isEmpty()) {
            return "; for a registry without TLS, write http:// before its name in banyan.mirror";
        }
        return failure.isOutage() && unfollowedRedirect.isEmpty() ? outageAdvice() : "";
    }

    private String outageAdvice() {
        return serveWithoutOrigin
                ? "; no member has this content cached"
                : "; set banyan.mirror.serve-without-origin = on to serve all cached images during an outage, to root and banyan.mirror.users";
    }
}
