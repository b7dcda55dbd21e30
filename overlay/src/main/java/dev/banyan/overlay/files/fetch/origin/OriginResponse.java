package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** An origin's HTTP response and preceding redirects. Holds its connection until closed. One thread reads it; any thread may close it. */
public final class OriginResponse implements AutoCloseable {
    private final ResponseHead head;

    private final List<ResponseHead> chain;
    private final Routes.Route route;
    private final HttpTransport.Body body;

    OriginResponse(List<ResponseHead> chain, Routes.Route route, HttpTransport.Body body) {
        this.head = chain.getLast();
        this.chain = List.copyOf(chain);
        this.route = route;
        this.body = body;
    }

    /** All lines of a header in the requested server's last response, even if that response is a redirect. */
    public List<String> headersOfRequestedServer(String name) {
        ResponseHead first = chain.getFirst();
        return chain.stream()
                .reduce(first, (last, next) -> first.url().sharesCredentialsWith(next.url()) ? next : last)
                .headerLines(name);
    }

    /** All lines of a header in the first response of the redirect chain that has it. */
    public List<String> firstHeadersInChain(String name) {
        return chain.stream()
                .map(response -> response.headerLines(name))
                .filter(lines -> !lines.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    ResponseHead head() {
        return head;
    }

    Routes.Route route() {
        return route;
    }

    /** The redirects that led to this response, and then this response. */
    public List<ResponseHead> responses() {
        return chain;
    }

    /** The final request and its route, if the request was redirected. */
    Optional<OriginContent.Target> redirectTargetOf(OriginRequest request) {
        return head.url().equals(request.url())
                ? Optional.empty()
                : Optional.of(
                        new OriginContent.Target(new OriginRequest(head.url(), head.sent(), request.digest()), route));
    }

    public int status() {
        return head.status();
    }

    /** The URL that responded, after redirects. It can contain secrets. */
    public URI uri() {
        return head.url().toUri();
    }

    public Optional<String> header(String name) {
        return head.header(name);
    }

    public List<String> headers(String name) {
        return head.headerLines(name);
    }

    /** The length of the body in bytes; empty if the response does not state it. */
    public OptionalLong contentLength() {
        return head.contentLength();
    }

    public Optional<Duration> retryAfter() {
        return head.retryAfter(Instant.now());
    }

    /**
     * The body. Closing it closes the response. A read fails with an {@link OriginException} if the connection breaks before the end of the
     * body, or after {@code banyan.origin.first-byte-timeout} without data.
     */
    public InputStream body() {
        return body;
    }

    /** Like {@link #body}, but reads after the first byte time out sooner. For callers that can resume a download. */
    InputStream resumableBody() {
        body.markResumable();
        return body;
    }

    /** Releases the connection, without reading the rest of a long body. */
    @Override
    public void close() {
        body.close();
    }
}
