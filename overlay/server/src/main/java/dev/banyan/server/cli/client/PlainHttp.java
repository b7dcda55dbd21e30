package dev.banyan.server.cli.client;

import dev.banyan.tree.config.Durations;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A minimal HTTP client without TLS. {@code java.net.http} takes longer to initialise than a short command needs to run. */
final class PlainHttp {
    record Response(int status, String body) {}

    private final Duration connectTimeout;
    private final Duration responseTimeout;

    PlainHttp(Duration connectTimeout, Duration responseTimeout) {
        this.connectTimeout = connectTimeout;
        this.responseTimeout = responseTimeout;
    }

    /**
     * Sends a request and reads the whole response.
     *
     * @param token null for an unauthenticated request
     * @param json the body of a POST, or null for a GET
     * @throws IOException if there is no response; an {@link HttpTimeoutException} on a timeout
     */
    Response request(URI uri, @Nullable String token, @Nullable String json) throws IOException {
        return request(uri, token, json, Map.of());
    }

    /** As above, with further headers. */
    Response request(URI uri, @Nullable String token, @Nullable String json, Map<String, String> headers)
            throws IOException {
        HttpURLConnection connection = connection(uri, token, responseTimeout);
        headers.forEach(connection::setRequestProperty);
        try {
            if (json != null) {
                post(connection, json.getBytes(StandardCharsets.UTF_8));
            }
            return new Response(connection.getResponseCode(), body(connection));
        } catch (SocketTimeoutException e) {
            throw new HttpTimeoutException("timed out after " + Durations.text(responseTimeout));
        } finally {
            connection.disconnect();
        }
    }

    /** Sends a POST and leaves the response body to the caller. A zero {@code readTimeout} means none. */
    StreamedResponse open(URI uri, String token, String json, Duration readTimeout, Map<String, String> headers)
            throws IOException {
        HttpURLConnection connection = connection(uri, token, readTimeout);
        headers.forEach(connection::setRequestProperty);
        post(connection, json.getBytes(StandardCharsets.UTF_8));
        int status = connection.getResponseCode();
        InputStream body = status >= HttpURLConnection.HTTP_BAD_REQUEST
                ? new ByteArrayInputStream(body(connection).getBytes(StandardCharsets.UTF_8))
                : connection.getInputStream();
        return new StreamedResponse(status, body, connection::getHeaderField);
    }

    private HttpURLConnection connection(URI uri, @Nullable String token, Duration readTimeout) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout((int) connectTimeout.toMillis());
        connection.setReadTimeout((int) readTimeout.toMillis());
        connection.setInstanceFollowRedirects(false);
        if (token != null) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        return connection;
    }

    private static void post(HttpURLConnection connection, byte[] body) throws IOException {
        connection.setRequestMethod("POST");
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        // This also stops the JDK from silently repeating a POST that got no response.
        connection.setFixedLengthStreamingMode(body.length);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body);
        }
    }

    private static String body(HttpURLConnection connection) throws IOException {
        boolean failed = connection.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
        try (InputStream in = failed ? connection.getErrorStream() : connection.getInputStream()) {
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
