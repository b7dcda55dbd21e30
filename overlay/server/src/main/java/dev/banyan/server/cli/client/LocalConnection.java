package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.request.RequestWriter;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A connection to the admin API of a node on this machine. Not thread-safe. */
final class LocalConnection extends AdminClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final int WEBSOCKET_PART_BYTES = 128 * 1024;

    private final NodeAddress address;

    /** Created on first use, because it is slow to start. */
    private @Nullable HttpClient streamingClient;

    private @Nullable String token;

    LocalConnection(NodeAddress address) {
        this.address = address;
    }

    @Override
    LocalConnection local() {
        return this;
    }

    @Override
    public String address() {
        return address.hostAndPort();
    }

    @Override
    public Path stateFile(String name) {
        return address.tokenFile().resolveSibling(name);
    }

    @Override
    Response exchange(String target, @Nullable Object body) throws IOException {
        return request(target, token(), body, Map.of());
    }

    @Override
    Response longPoll(String target, Duration wait) throws IOException {
        return request(target, token(), null, Map.of("Prefer", "wait=" + wait.toSeconds()));
    }

    /** Like {@link #exchange}, but leaves the response body to the caller. Zero disables {@code readTimeout}. */
    StreamedResponse postStreaming(String target, Object body, Duration readTimeout, Map<String, String> headers)
            throws IOException {
        HttpURLConnection http = prepareRequest(target, token(), readTimeout, headers);
        writePostBody(http, body);
        return new StreamedResponse(http.getResponseCode(), Response.bodyOf(http), http::getHeaderField);
    }

    /** Posts {@code body} as JSON, or sends a GET if it is null, and reads the whole response. */
    private Response request(String target, @Nullable String bearer, @Nullable Object body, Map<String, String> headers)
            throws IOException {
        HttpURLConnection http = prepareRequest(target, bearer, RESPONSE_TIMEOUT, headers);
        try {
            if (body != null) {
                writePostBody(http, body);
            }
            try (InputStream in = Response.bodyOf(http)) {
                return new Response(http.getResponseCode(), new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (SocketTimeoutException e) {
            throw timedOut();
        } finally {
            http.disconnect();
        }
    }

    /** Prepares a request. Avoids {@code java.net.http}, which takes longer to initialise than a short command needs to run. */
    private HttpURLConnection prepareRequest(
            String target, @Nullable String bearer, Duration readTimeout, Map<String, String> headers)
            throws IOException {
        HttpURLConnection http = (HttpURLConnection) uri(target).toURL().openConnection(Proxy.NO_PROXY);
        http.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        http.setReadTimeout((int) readTimeout.toMillis());
        http.setInstanceFollowRedirects(false);
        if (bearer != null) {
            http.setRequestProperty("Authorization", "Bearer " + bearer);
        }
        headers.forEach(http::setRequestProperty);
        return http;
    }

    private static void writePostBody(HttpURLConnection http, Object body) throws IOException {
        byte[] json = RequestWriter.write((Record) body).getBytes(StandardCharsets.UTF_8);
        http.setRequestMethod("POST");
        http.setRequestProperty("Content-Type", "application/json");
        http.setDoOutput(true);
        // Streaming mode also stops the JDK from silently repeating a POST that got no response.
        http.setFixedLengthStreamingMode(json.length);
        try (OutputStream out = http.getOutputStream()) {
            out.write(json);
        }
    }

    private static HttpTimeoutException timedOut() {
        return new HttpTimeoutException("timed out after " + Durations.format(RESPONSE_TIMEOUT));
    }

    /**
     * Uploads content of unknown length, and returns the node's report.
     *
     * @param errorPrefix the start of the error message if the upload fails
     */
    <T> T upload(String target, InputStream content, Class<T> type, String errorPrefix) {
        try {
            Response response = put(target, content);
            return switch (response.status()) {
                case HttpURLConnection.HTTP_BAD_METHOD -> type.cast(uploadOverWebSocket(target, content, errorPrefix));
                case HttpURLConnection.HTTP_CONFLICT ->
                    throw new IOException(
                            Json.read(response.body(), ErrorBody.class).error());
                default -> read(response, type);
            };
        } catch (IOException e) {
            throw new CommandFailedException(errorPrefix + ": " + e.getMessage(), e);
        }
    }

    /** Uploads over a WebSocket to a node of version 0.3.0, which may still be running after a package upgrade. */
    private Object uploadOverWebSocket(String target, InputStream content, String errorPrefix) {
        record Result(
                @Nullable SendReport sent,
                @Nullable PushReport pushed,
                @Nullable String error) {}
        WebSocketUpload.MessageSource parts = sink -> {
            for (byte[] part = content.readNBytes(WEBSOCKET_PART_BYTES);
                    part.length > 0;
                    part = content.readNBytes(WEBSOCKET_PART_BYTES)) {
                sink.accept(part);
            }
        };
        WebSocketUpload.ReportParser<Object> parser = json -> {
            Result result = Json.read(json, Result.class);
            if (result.error() != null) {
                throw new IOException(result.error());
            }
            return result.sent() != null ? result.sent() : result.pushed();
        };
        return WebSocketUpload.send(this, target, parts, parser, errorPrefix);
    }

    Response put(String target, InputStream content) throws IOException {
        try {
            // Probe with an empty body first: a node of 0.3.0 may read the body before it refuses PUT, and a pipe
            // cannot be read again. Later nodes reject the probe because of its unknown parameter.
            Response probe = StreamingPut.send(
                    uri(target + "&probe="), token(), InputStream.nullInputStream(), RESPONSE_TIMEOUT);
            return probe.status() == HttpURLConnection.HTTP_BAD_METHOD
                    ? probe
                    : StreamingPut.send(uri(target), token(), content, RESPONSE_TIMEOUT);
        } catch (IOException e) {
            requireReachable();
            throw e;
        }
    }

    /** Returns normally if anything responds at the address. Needs no token. */
    void probe() throws IOException {
        request("/health", null, null, Map.of());
    }

    /**
     * Sends a GET whose response is an endless stream of JSON lines.
     *
     * @param name describes the stream in error messages
     * @throws CommandFailedException with an {@link IOException} as its cause if the failure is transient
     */
    LineStream openLineStream(String target, String name, Map<String, String> headers) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri(target)).header("Authorization", "Bearer " + token());
        headers.forEach(builder::header);
        HttpRequest request = builder.GET().build();
        try {
            HttpResponse<InputStream> response =
                    await(streamingClient().sendAsync(request, BodyHandlers.ofInputStream()));
            if (response.statusCode() / 100 != 2) {
                try (InputStream body = response.body()) {
                    int status = response.statusCode();
                    CommandFailedException rejection =
                            rejection(status, new String(body.readAllBytes(), StandardCharsets.UTF_8));
                    // An IOException cause marks a failure as transient. Status 401 counts as transient, because a
                    // restart of the node replaces the token.
                    throw status == HttpURLConnection.HTTP_UNAUTHORIZED
                                    || status >= HttpURLConnection.HTTP_INTERNAL_ERROR
                            ? new CommandFailedException(
                                    String.valueOf(rejection.getMessage()), new IOException("status " + status))
                            : rejection;
                }
            }
            return new LineStream(response.body(), name + " from " + address.hostAndPort());
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    WebSocket openWebSocket(String target, WebSocket.Listener listener) {
        URI uri = URI.create("ws" + uri(target).toString().substring("http".length()));
        CompletableFuture<WebSocket> opening = streamingClient()
                .newWebSocketBuilder()
                .header("Authorization", "Bearer " + token())
                .buildAsync(uri, listener);
        try {
            return await(opening);
        } catch (WebSocketHandshakeException e) {
            Object body = e.getResponse().body();
            throw rejection(e.getResponse().statusCode(), body instanceof String text ? text : "");
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    /**
     * Returns the client for line streams and WebSockets. It has no connect timeout, because the JDK would count the client's start-up and
     * a WebSocket's handshake against that timeout. Both can be slow on a busy machine. {@link #await} limits the whole request.
     */
    private HttpClient streamingClient() {
        if (streamingClient == null) {
            streamingClient = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();
        }
        return streamingClient;
    }

    @Override
    public CommandFailedException rejection(int status, String body) {
        try {
            if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
                return new CommandFailedException("the node at " + address.hostAndPort() + " rejected the token in "
                        + address.tokenFile()
                        + ", which belongs to another node or to an earlier run of this one; check that "
                        + address.config() + " is the configuration of the node at that address");
            }
            String error = Json.read(body, ErrorBody.class).error();
            boolean isNodeOlder =
                    error.startsWith("unknown parameter") || error.startsWith("the body has an unknown field");
            return new CommandFailedException("the node at " + address.hostAndPort()
                    + (isNodeOlder ? " is older than this command; upgrade or restart it. It" : "")
                    + " returned an error: "
                    + error);
        } catch (IOException e) {
            return notANode(status, e);
        }
    }

    @Override
    CommandFailedException notANode(int status, IOException e) {
        return new CommandFailedException(
                address.hostAndPort() + " is not a Banyan admin API (unexpected response, HTTP " + status
                        + "); check banyan.admin.port in " + address.config(),
                e);
    }

    @Override
    CommandFailedException unreachable(IOException e) {
        String why = e.getMessage() == null ? "" : " (" + e.getMessage() + ")";
        return new CommandFailedException(
                "no response from " + address.hostAndPort() + why + ", the admin address in " + address.config()
                        + "; if the node is not running, " + address.howToStart(),
                e);
    }

    private static <T> T await(CompletableFuture<T> response) throws IOException {
        try {
            return response.get(RESPONSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException e) {
            response.cancel(true);
            throw timedOut();
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        }
    }

    private URI uri(String target) {
        try {
            return new URI("http://" + address.hostAndPort() + target);
        } catch (URISyntaxException e) {
            throw new CommandFailedException(
                    "'" + address.hostAndPort() + "' is not a valid address; check banyan.admin.host in "
                            + address.config(),
                    e);
        }
    }

    /** Returns the admin token. If it is unreadable, first checks for the likely cause: an unreachable node. */
    private String token() {
        if (token == null) {
            try {
                token = address.token();
            } catch (CommandFailedException unreadable) {
                requireReachable();
                throw unreadable;
            }
        }
        return token;
    }

    private void requireReachable() {
        try {
            probe();
        } catch (IOException e) {
            throw unreachable(e);
        }
    }
}
