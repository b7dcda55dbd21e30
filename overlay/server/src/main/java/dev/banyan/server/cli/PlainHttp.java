package dev.banyan.server.cli;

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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Short questions over HTTP without TLS. The JDK's newer client prepares TLS and threads for whatever may come, which takes longer than
 * the question.
 */
final class PlainHttp {
    /** What came back. */
    record Answer(int status, String body) {}

    /**
     * An answer whose body is read as it comes.
     *
     * @param headers by name; null for one that is not there
     */
    record Stream(int status, InputStream body, Function<String, @Nullable String> headers) {}

    private final Duration connectTime;
    private final Duration answerTime;

    /** @param answerTime longest silence of the other side */
    PlainHttp(Duration connectTime, Duration answerTime) {
        this.connectTime = connectTime;
        this.answerTime = answerTime;
    }

    /**
     * Asks, and waits for the answer.
     *
     * @param token null for a question that needs none
     * @param json what is posted; null for a GET
     * @throws IOException if there is no answer; a {@link HttpTimeoutException} if it does not come in time
     */
    Answer ask(URI uri, @Nullable String token, @Nullable String json) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout((int) connectTime.toMillis());
        connection.setReadTimeout((int) answerTime.toMillis());
        connection.setInstanceFollowRedirects(false);
        if (token != null) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        try {
            if (json != null) {
                post(connection, json.getBytes(StandardCharsets.UTF_8));
            }
            return new Answer(connection.getResponseCode(), body(connection));
        } catch (SocketTimeoutException e) {
            throw new HttpTimeoutException("timed out after " + Durations.text(answerTime));
        } finally {
            connection.disconnect();
        }
    }

    /**
     * Posts, and leaves the body of the answer to be read by whoever asked, who closes it.
     *
     * @param silence longest time without a byte of it; 0 for any
     * @throws IOException as {@link #ask}
     */
    Stream open(URI uri, String token, String json, Duration silence) throws IOException {
        return open(uri, token, json, silence, Map.of());
    }

    /** As the other, with additional request headers. */
    Stream open(URI uri, String token, String json, Duration silence, Map<String, String> headers) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout((int) connectTime.toMillis());
        connection.setReadTimeout((int) silence.toMillis());
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Authorization", "Bearer " + token);
        headers.forEach(connection::setRequestProperty);
        post(connection, json.getBytes(StandardCharsets.UTF_8));
        int status = connection.getResponseCode();
        if (status >= HttpURLConnection.HTTP_BAD_REQUEST) {
            return new Stream(
                    status,
                    new ByteArrayInputStream(body(connection).getBytes(StandardCharsets.UTF_8)),
                    connection::getHeaderField);
        }
        return new Stream(status, connection.getInputStream(), connection::getHeaderField);
    }

    private static void post(HttpURLConnection connection, byte[] body) throws IOException {
        connection.setRequestMethod("POST");
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        // Also keeps the JDK from sending it a second time when the first has no answer.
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
