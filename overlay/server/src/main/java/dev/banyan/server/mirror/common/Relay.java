package dev.banyan.server.mirror.common;

import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.http.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Copies a registry's response to a client. */
public final class Relay {
    public static final String DIGEST_HEADER = "Docker-Content-Digest";
    public static final int BUFFER_BYTES = 256 * 1024;

    /** The header fields that registry clients read. Cookies and connection options are omitted; the caller handles WWW-Authenticate. */
    private static final List<String> FORWARDED_HEADERS = List.of(
            "Content-Type",
            "Content-Encoding",
            "Content-Range",
            "Accept-Ranges",
            "ETag",
            DIGEST_HEADER,
            "Retry-After",
            "RateLimit-Limit",
            "RateLimit-Remaining",
            "Warning",
            "X-Registry-Supports-Signatures",
            "OCI-Subject",
            "OCI-Filters-Applied",
            "Docker-Distribution-Api-Version");

    private Relay() {}

    /**
     * Sends the status, the forwarded header fields and the body.
     *
     * @throws IOException if either connection breaks; the response must then be aborted
     */
    public static void send(HttpExchange exchange, OriginResponse response) throws IOException {
        for (String name : FORWARDED_HEADERS) {
            List<String> values = response.headers(name);
            if (!values.isEmpty()) {
                exchange.responseHeaders().set(name, values);
            }
        }

        exchange.respond(response.status(), length(response));
        if (exchange.isHead()) {
            return;
        }
        try (InputStream body = response.body()) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                exchange.write(buffer, count);
            }
        }
    }

    /** The announced length of the body, or {@link HttpExchange#UNKNOWN_LENGTH}. */
    public static long length(OriginResponse response) {
        return response.contentLength().orElse(HttpExchange.UNKNOWN_LENGTH);
    }
}
