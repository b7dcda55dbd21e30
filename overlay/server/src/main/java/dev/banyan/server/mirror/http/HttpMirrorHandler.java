package dev.banyan.server.mirror.http;

import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.mirror.common.Loopback;
import dev.banyan.server.mirror.common.MirrorUsers;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.common.StoredResponses;
import dev.banyan.server.mirror.config.MirroredOrigin;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates the requests on one port of the HTTP mirror, and passes each to a {@link MirroredRequest}. Reports failures as plain text.
 *
 * @param group downloads content through the group
 */
record HttpMirrorHandler(
        MirroredOrigin mirrored,
        MirrorLinks links,
        FetchResources resources,
        Supplier<FetchRequests> group,
        StoredResponses stored,
        OriginWait originWait,
        HubHeadCache hubHeadCache,
        MirrorUsers users)
        implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(HttpMirrorHandler.class);

    private static final Pattern NPM_AUDIT =
            Pattern.compile("[\\w./@-]*/-/npm/v1/security/(advisories/bulk|audits(/quick)?)");

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        Optional<URI> uri = mirrored.resolve(exchange.uri());
        if (!isReadOnly(exchange)) {
            exchange.responseHeaders().set("Allow", "GET, HEAD");
            reject(exchange, Status.METHOD_NOT_ALLOWED, "the mirror is read-only; send this request to the origin");
        } else if (!Loopback.hasLoopbackHost(exchange)) {
            reject(exchange, Status.FORBIDDEN, "the mirror is not a proxy; address it as 127.0.0.1 or localhost");
        } else if (Loopback.isFromNode(exchange)) {
            reject(
                    exchange,
                    Status.LOOP_DETECTED,
                    "request loop: use the origin's URL in banyan.mirror.http and with 'banyan get'");
        } else if (uri.isEmpty()) {
            reject(exchange, Status.BAD_REQUEST, "the request target must be a path without '..' segments");
        } else {
            serve(exchange, uri.get());
        }
    }

    private static boolean isReadOnly(HttpExchange exchange) {
        String path = exchange.uri().getRawPath();
        return exchange.method().equals("POST")
                ? HubListing.isPathsInfo(path) || NPM_AUDIT.matcher(path).matches()
                : exchange.method().equals("GET") || exchange.isHead();
    }

    private void serve(HttpExchange exchange, URI uri) throws IOException {
        try {
            if (!rejectIfForbidden(exchange, Stream.of(HttpUrl.of(uri)))) {
                new MirroredRequest(exchange, uri, this).serve();
            }
        } catch (IOException e) {
            if (exchange.isCommitted()) {
                throw e;
            }
            LOG.warn("mirror of {}: {}", mirrored.base(), e.getMessage());
            exchange.responseHeaders().clear();
            reject(exchange, Status.BAD_GATEWAY, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Sends 403 and returns true if the node has a client certificate for one of the servers, and the local user may
     * not use it.
     */
    boolean rejectIfForbidden(HttpExchange exchange, Stream<HttpUrl> servers) throws IOException {
        Optional<String> refusal = servers.anyMatch(resources::hasClientCertificate)
                ? users.refusal(exchange, "an origin for which the node has a client certificate is")
                : Optional.empty();
        if (refusal.isPresent()) {
            reject(exchange, Status.FORBIDDEN, refusal.get());
        }
        return refusal.isPresent();
    }

    private static void reject(HttpExchange exchange, int status, String message) throws IOException {
        exchange.responseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        exchange.respond(status, (message + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
