package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.net.url.HttpUrl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends single HTTP requests and follows no redirect. Blocking; any thread. */
public interface HttpTransport extends AutoCloseable {
    /** The body of a response. Reads fail with an {@link OriginException}. */
    abstract class Body extends BlockInputStream {
        /** Shortens the read timeout after the first byte. For a caller that can resume a stalled download. */
        void markResumable() {}

        /** May be called from any thread, and makes a blocked read fail. */
        @Override
        public abstract void close();
    }

    /** A response. {@code headers} has one value for each line on which a header occurs. */
    record Response(int status, Map<String, List<String>> headers, Body body) {}

    /**
     * Sends a request and waits for the response headers. The request must be idempotent, because it is repeated on a stale connection.
     *
     * @param route the only addresses that may be connected to
     * @param timeout for the headers, and for the first byte of the body
     * @throws OriginException if there is no response
     */
    Response send(
            String method,
            HttpUrl url,
            Map<String, String> headers,
            Optional<byte[]> body,
            Routes.Route route,
            Duration timeout)
            throws OriginException;

    @Override
    void close();
}
