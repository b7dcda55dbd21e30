package dev.banyan.server.mirror;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.fetch.FetchResult;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.overlay.fetch.origin.OriginAnswer;
import dev.banyan.overlay.fetch.origin.OriginContent;
import dev.banyan.overlay.fetch.origin.OriginException;
import dev.banyan.overlay.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.fetch.origin.core.Representation;
import dev.banyan.server.http.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request to the HTTP mirror. A probe for the first byte, with the client's credentials and preconditions, supplies the response header.
 * The group supplies the body if it has that same version; otherwise the request is relayed. Used by the handler's thread only.
 */
final class MirroredRequest {
    private static final Logger LOG = LoggerFactory.getLogger(MirroredRequest.class);

    /** Smaller files are not worth a transfer in the group. */
    private static final long SHARED_BYTES_MIN = 64 * 1024;

    /** A resumed download. Other ranges are relayed, so that reading a file's index does not download the whole file. */
    private static final Pattern OPEN_RANGE = Pattern.compile("bytes=\\d+-");

    /** Other errors can be a reaction to the probe's range, so the client's own request follows them. */
    private static final Set<Integer> FINAL_STATUSES =
            Set.of(Status.NOT_MODIFIED, Status.UNAUTHORIZED, Status.NOT_FOUND, Status.TOO_MANY_REQUESTS);

    private final HttpExchange exchange;
    private final HttpMirrorHandler mirror;
    private final Origin origin;
    private final OriginRequest request;

    MirroredRequest(HttpExchange exchange, URI uri, HttpMirrorHandler mirror) {
        this.exchange = exchange;
        this.mirror = mirror;
        this.origin = mirror.origin().get();
        Map<String, String> selectors = MirroredHeaders.ofRequest(exchange, MirroredHeaders.SELECTORS);
        // The node sends this by default. As a selector, it could give the file another cache key than a preload has.
        selectors.remove("Accept", "*/*");
        FetchOptions options = FetchOptions.defaults().withHeaders(selectors);
        this.request = Origin.request(uri, options);
    }

    /** @throws IOException if the origin does not respond, or the response must be aborted */
    void serve() throws IOException {
        boolean isListing = !exchange.isHead() && HubListing.isAt(exchange.uri().getPath());
        boolean readsToEnd = exchange.header("Range")
                .map(range -> OPEN_RANGE.matcher(range).matches())
                .orElse(true);
        if (!exchange.isHead() && !isListing && readsToEnd && serveShared()) {
            return;
        }
        try (OriginAnswer answer =
                send(exchange.method(), MirroredHeaders.ofRequest(exchange, MirroredHeaders.RANGE))) {
            // Signed URLs are often valid for GET only.
            if (exchange.isHead() && answer.status() == Status.FORBIDDEN && headByProbe()) {
                return;
            }
            MirroredHeaders.copy(answer, exchange, mirror.mirrored());
            if (isListing
                    && answer.status() == Status.OK
                    && answer.header("Content-Type").orElse("").contains("json")) {
                exchange.responseHeaders().remove("ETag");
                exchange.respond(Status.OK, HubListing.withoutXetHashes(answer.body()));
            } else {
                exchange.responseHeaders().set("Content-Range", answer.headers("Content-Range"));
                Relay.sendBody(exchange, answer);
            }
        }
    }

    private OriginAnswer send(String method, Map<String, String> range) throws OriginException {
        Map<String, String> extra = MirroredHeaders.ofRequest(exchange, MirroredHeaders.CONDITIONS);
        extra.putAll(range);
        return origin.send(request, method, extra);
    }

    /** Returns a successful response, which is already closed. Relays a response with one of {@link #FINAL_STATUSES}. */
    private Optional<OriginAnswer> probe() throws IOException {
        try (OriginAnswer answer = send("GET", Map.of("Range", new ByteRange(0, 1).request()))) {
            if (FINAL_STATUSES.contains(answer.status())) {
                MirroredHeaders.copy(answer, exchange, mirror.mirrored());
                Relay.sendBody(exchange, answer);
            }
            return answer.status() == Status.OK || answer.status() == Status.PARTIAL_CONTENT
                    ? Optional.of(answer)
                    : Optional.empty();
        }
    }

    private boolean headByProbe() throws IOException {
        Optional<OriginAnswer> probe = probe();
        if (probe.isPresent()) {
            MirroredHeaders.copy(probe.get(), exchange, mirror.mirrored());
            exchange.respond(
                    Status.OK, origin.describe(request, probe.get()).length().orElse(HttpExchange.UNKNOWN_LENGTH));
        }
        return exchange.isCommitted();
    }

    /** Returns false if nothing was sent, and the request must be relayed. */
    private boolean serveShared() throws IOException {
        Optional<OriginAnswer> probe = probe();
        if (probe.isEmpty()) {
            return exchange.isCommitted();
        }
        Representation offered = origin.describe(request, probe.get());
        long bytes = offered.length().orElse(0);
        Optional<ByteRange> range = exchange.header("Range")
                .filter(text -> matchesIfRange(probe.get()))
                .flatMap(text -> ByteRange.parse(text, bytes));
        long from = range.map(ByteRange::from).orElse(0L);
        if (offered.cacheKey().isEmpty() || bytes < SHARED_BYTES_MIN || from >= bytes) {
            return false;
        }
        try {
            FetchedContent content = fetch(offered);
            // A client would time out while it waits for an offset that is ahead of the download.
            if (content.bypassReason().isPresent()
                    || !FetchResult.matches(content, offered)
                    || from > content.available()) {
                return false;
            }
            respond(probe.get(), content, range);
            return true;
        } catch (IOException | ExecutionException | OverlayException e) {
            if (exchange.isCommitted()
                    || exchange.disconnected().toCompletableFuture().isDone()) {
                throw new IOException("the response for " + request + " was aborted", e);
            }
            LOG.warn("relaying {} from its origin, because the group cannot supply it: {}", request, e.getMessage());
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    private boolean matchesIfRange(OriginAnswer probe) {
        Optional<String> expected = exchange.header("If-Range");
        return expected.isEmpty()
                || (!expected.get().startsWith("W/")
                        && (expected.equals(probe.header("ETag")) || expected.equals(probe.header("Last-Modified"))));
    }

    private FetchedContent fetch(Representation offered) throws IOException, ExecutionException, InterruptedException {
        CompletableFuture<FetchedContent> content = mirror.group()
                .fetchAuthorized(new OriginContent(request, offered))
                .toCompletableFuture();
        CompletableFuture.anyOf(content, exchange.disconnected().toCompletableFuture())
                .get();
        if (!content.isDone()) {
            throw new IOException("the client has disconnected");
        }
        return content.get();
    }

    private void respond(OriginAnswer probe, FetchedContent content, Optional<ByteRange> asked) throws IOException {
        ByteRange range = asked.orElse(new ByteRange(0, content.bytes()));
        try (InputStream body = content.stream(range.from())) {
            byte[] buffer = new byte[Relay.BUFFER_BYTES];
            // Until the status is sent, a failure can still be answered by relaying.
            int count = body.read(buffer);
            MirroredHeaders.copy(probe, exchange, mirror.mirrored());
            exchange.responseHeaders().set(Blob.SOURCE, content.from().name());
            asked.ifPresent(part -> exchange.responseHeaders().set("Content-Range", part.response(content.bytes())));
            exchange.respond(asked.isPresent() ? Status.PARTIAL_CONTENT : Status.OK, range.bytes());
            for (; count >= 0; count = body.read(buffer)) {
                exchange.write(buffer, count);
            }
        }
    }
}
