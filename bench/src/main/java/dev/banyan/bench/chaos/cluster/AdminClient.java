package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.chaos.history.Result;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The HTTP interfaces of one node, used with the JDK's client as an application would. Thread-safe. */
public final class AdminClient {
    /** The JVM option that lets a request name {@code localhost}, as one on the node's own host does. */
    public static final String HOST_OPTION = "-Djdk.httpclient.allowRestrictedHeaders=host";

    /**
     * The JVM option that retires idle connections before a node closes them, after 12 s. A POST that coincides with
     * the close would fail without reaching the node. In seconds; the JDK can exceed it by 3 s.
     */
    public static final String KEEP_ALIVE_OPTION = "-Djdk.httpclient.keepalive.timeout=5";

    /** Longer than the node's own timeouts for acknowledgements. */
    public static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(TIMEOUT)
            .build();

    private final Host host;
    private volatile String token = "";

    AdminClient(Host host) {
        this.host = host;
    }

    void token(String value) {
        token = value;
    }

    public Reply get(String path) {
        return text(admin(path).build());
    }

    public Reply post(String path, Map<String, ?> body) {
        return text(post(admin(path), body));
    }

    /**
     * Posts a request whose response is binary.
     *
     * @throws IOException if no complete response arrives
     */
    public HttpResponse<byte[]> download(String path, Map<String, ?> body) throws IOException {
        return await(HTTP.sendAsync(post(admin(path), body), HttpResponse.BodyHandlers.ofByteArray()));
    }

    /**
     * Gets a manifest or blob from the node's registry mirror.
     *
     * @throws IOException if no complete response arrives
     */
    public HttpResponse<byte[]> pull(String path, String accept) throws IOException {
        HttpRequest request =
                request(host.mirrorPort(), path).header("Accept", accept).build();
        return await(HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()));
    }

    /**
     * Opens a streamed response, which lasts until the node or the caller closes it.
     *
     * @throws IOException if the node refuses it
     */
    public InputStream stream(String path) throws IOException {
        HttpResponse<InputStream> response =
                await(HTTP.sendAsync(admin(path).build(), HttpResponse.BodyHandlers.ofInputStream()));
        if (response.statusCode() != 200) {
            response.body().close();
            throw new IOException("status " + response.statusCode());
        }
        return response.body();
    }

    /**
     * Opens a WebSocket.
     *
     * @throws IOException if the node refuses it
     */
    public WebSocket socket(String path, WebSocket.Listener listener) throws IOException {
        return await(HTTP.newWebSocketBuilder()
                .header("Authorization", "Bearer " + token)
                .buildAsync(URI.create("ws://" + host.address() + ":" + host.adminPort() + path), listener));
    }

    /**
     * Waits for a step of a request.
     *
     * @throws IOException if it fails, or takes longer than {@link #TIMEOUT}
     */
    public static <T> T await(CompletableFuture<T> step) throws IOException {
        try {
            return step.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            step.cancel(true);
            throw new IOException("no response within " + TIMEOUT.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }

    private static Reply text(HttpRequest request) {
        try {
            HttpResponse<String> response =
                    await(HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8)));
            return new Reply(
                    response.statusCode() / 100 == 2
                            ? Result.SUCCESS
                            : Result.failure("status " + response.statusCode() + ": " + response.body()),
                    response.body());
        } catch (IOException e) {
            return Reply.unknown(String.valueOf(e.getMessage()));
        }
    }

    private static HttpRequest post(HttpRequest.Builder request, Map<String, ?> body) {
        return request.POST(HttpRequest.BodyPublishers.ofString(Wire.tree(body).toString()))
                .build();
    }

    private HttpRequest.Builder admin(String path) {
        return request(host.adminPort(), path).header("Authorization", "Bearer " + token);
    }

    private HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + host.address() + ":" + port + path))
                .header("Host", "localhost:" + port);
    }
}
