package dev.banyan.server.mirror.http;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.Status;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;

/**
 * Writes a response of the HTTP mirror, whether it comes from the origin or from the group. Used by the handler's thread only.
 *
 * @param index the kind of package index that the client expects, whose links are rewritten; empty for an ordinary file
 */
record MirroredResponse(HttpExchange exchange, MirrorLinks links, Optional<PackageIndex> index) {
    private static final List<String> FIELDS_STALE_AFTER_REWRITE =
            List.of("Content-Encoding", "Accept-Ranges", "X-Checksum-Sha1", "X-Checksum-Sha256", "X-Checksum-Md5");

    /** Returns a mutable map of the client's cache directives and preconditions, with the origin's entity tags. */
    Map<String, String> conditions() {
        Map<String, String> conditions = MirroredHeaders.ofRequest(exchange, MirroredHeaders.CONDITIONAL_FIELDS);
        if (index.isPresent()) {
            // The client's copy has the current links only if its entity tag ends with our configuration hash.
            conditions.remove("If-Modified-Since");
            if (!conditions.getOrDefault("If-None-Match", "").contains(etagSuffix())) {
                conditions.remove("If-None-Match");
            }
            conditions.replaceAll((_, value) -> value.replace(etagSuffix(), "\""));
        }
        return conditions;
    }

    private String etagSuffix() {
        return "-" + links.configHash() + "\"";
    }

    /** Returns the range that the client requests; empty if there is none, or it does not apply to this response. */
    Optional<ByteRange> range(ResponseHead head, long bytes) {
        Optional<String> expected = exchange.header("If-Range");
        boolean isSameVersion = expected.isEmpty()
                || (!expected.get().startsWith("W/")
                        && (expected.equals(head.header("ETag")) || expected.equals(head.header("Last-Modified"))));
        return exchange.header("Range")
                .filter(_ -> isSameVersion && index.isEmpty() && !exchange.isHead() && head.isWhole())
                .flatMap(text -> ByteRange.parse(text, bytes));
    }

    /** Sends the group's content from an offset on, or the part of it that the client's range selects. */
    void send(ResponseHead head, FetchedContent content, long offset) throws IOException {
        send(head, content, offset, UnaryOperator.identity());
    }

    /** Like {@link #send(ResponseHead, FetchedContent, long)}, but reads the content through a filter. */
    void send(ResponseHead head, FetchedContent content, long offset, UnaryOperator<InputStream> filter)
            throws IOException {
        long bytes = content.bytes() - offset;
        Optional<ByteRange> requested = range(head, bytes);
        ByteRange range = requested.orElse(new ByteRange(0, bytes));
        if (requested.isPresent() && !range.isSatisfiable()) {
            exchange.responseHeaders().set("Content-Range", range.contentRangeHeader(bytes));
            exchange.respond(Status.RANGE_NOT_SATISFIABLE, 0);
            return;
        }
        try (InputStream body = new BufferedInputStream(filter.apply(content.stream(offset + range.from())))) {
            // Read before sending the status, so that the caller can still use another source if reading fails.
            peek(body, 1);
            exchange.responseHeaders()
                    .set(MirroredHeaders.SOURCE, content.from().name());
            requested.ifPresent(
                    part -> exchange.responseHeaders().set("Content-Range", part.contentRangeHeader(bytes)));
            send(requested.isPresent() ? head.withStatus(Status.PARTIAL_CONTENT) : head, range.bytes(), body);
        }
    }

    /**
     * Sends the header and the body, which is rewritten if it is a package index. The caller closes the body.
     *
     * @param bytes the number of bytes to send, or {@link HttpExchange#UNKNOWN_LENGTH}
     */
    void send(ResponseHead head, long bytes, InputStream body) throws IOException {
        setFields(head);
        if (index.isPresent() && index.get().hasFormatOf(head)) {
            sendIndex(index.get(), head, body);
            return;
        }
        exchange.respond(head.status(), bytes);
        long remaining = bytes == HttpExchange.UNKNOWN_LENGTH ? Long.MAX_VALUE : bytes;
        byte[] buffer = new byte[(int) Math.min(Relay.BUFFER_BYTES, remaining)];
        while (remaining > 0 && !exchange.isHead()) {
            int count = body.read(buffer, 0, (int) Math.min(buffer.length, remaining));
            if (count < 0) {
                return;
            }
            exchange.write(buffer, count);
            remaining -= count;
        }
    }

    /** Waits for {@code bytesMax} bytes or the end of a markable stream, and returns the count. Consumes nothing. */
    static int peek(InputStream body, int bytesMax) throws IOException {
        body.mark(bytesMax);
        int count = body.readNBytes(bytesMax).length;
        body.reset();
        return count;
    }

    private void sendIndex(PackageIndex kind, ResponseHead head, InputStream body) throws IOException {
        String encoding = head.header("Content-Encoding").orElse("identity").toLowerCase(Locale.ROOT);
        if (!encoding.equals("identity") && !encoding.equals("gzip")) {
            throw new IOException(
                    "the index " + head.url() + " has the encoding '" + encoding + "', which was not requested");
        }
        FIELDS_STALE_AFTER_REWRITE.forEach(exchange.responseHeaders()::remove);
        exchange.respond(head.status(), HttpExchange.UNKNOWN_LENGTH);
        if (exchange.isHead()) {
            return;
        }
        String host = host();
        String agent = exchange.header("User-Agent").orElse("");
        try (InputStream page = encoding.equals("gzip") ? new GZIPInputStream(body, Relay.BUFFER_BYTES) : body) {
            OutputStream out = new BufferedOutputStream(exchange.responseBody(), Relay.BUFFER_BYTES);
            kind.rewrite(
                    head,
                    page,
                    out,
                    (base, link) ->
                            PackageIndex.isRewrittenByClient(agent, link) ? link : links.translate(host, base, link));
            // The page is cached only once the body has been read to its end, and GZIPInputStream stops short of
            // that end.
            if (body.read() >= 0) {
                throw new IOException("the index " + head.url() + " continues after its compressed data");
            }
            out.flush();
        }
    }

    private void setFields(ResponseHead head) {
        HttpHeaders fields = exchange.responseHeaders();
        head.headers().forEach((name, lines) -> fields.set(name, lines));
        fields.add("Via", MirroredHeaders.VIA);
        // An origin's scripts must not run in a browser as a page of this machine.
        fields.set("Content-Security-Policy", "sandbox");
        if (index.isPresent()) {
            head.header("ETag").ifPresent(tag -> fields.set("ETag", tag.replaceFirst("\"$", etagSuffix())));
        }
        fields.remove("Link");
        ResponseHead.nextPage(head.headerLines("Link"))
                .ifPresent(
                        link -> fields.set("Link", "<" + translateNextPageLink(head.url(), link) + ">; rel=\"next\""));
    }

    /** An origin that is itself a mirror may link to the same path at its upstream server. Such a link is pointed at this mirror. */
    private String translateNextPageLink(HttpUrl page, String link) {
        int samePath = link.indexOf(exchange.uri().getRawPath() + "?");
        return MirrorLinks.resolve(page, link)
                .flatMap(url -> links.mirrorUrlOf(host(), url))
                .orElseGet(() -> samePath >= 0 && samePath < link.indexOf('?')
                        ? "http://" + host() + link.substring(samePath)
                        : link);
    }

    private String host() {
        return exchange.header("Host").orElseThrow();
    }
}
