package dev.banyan.bench.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A client of a standalone node's admin API. It uses none of the node's classes, so it works with any release. A
 * request that gets no response in time throws an {@link IOException}, except in {@link #sendForText}. Thread-safe.
 */
public final class AdminClient {
    /** The JVM option that a {@link #forwarded} client needs in order to send the header {@code Host: localhost}. */
    public static final String HOST_OPTION = "-Djdk.httpclient.allowRestrictedHeaders=host";

    /**
     * The JVM option that makes the client close idle connections after 5 s (the JDK can be 3 s late). A node closes
     * them after 12 s, and a POST sent at that moment would fail without reaching the node.
     */
    public static final String KEEP_ALIVE_OPTION = "-Djdk.httpclient.keepalive.timeout=5";

    /** The timeout of a request; longer than the node's own timeouts for acknowledgements. */
    public static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(TIMEOUT)
            .build();

    private final NodeLauncher node;
    private final boolean forwarded;
    private volatile String address;
    private volatile String token = "";

    private AdminClient(NodeLauncher node, boolean forwarded, String address) {
        this.node = node;
        this.forwarded = forwarded;
        this.address = address;
    }

    /** Returns a client that connects to the address in the node's state directory. */
    static AdminClient of(NodeLauncher node) {
        return new AdminClient(node, false, "");
    }

    /** Returns a client that connects to an address, {@code HOST:PORT}, that is forwarded to the node's loopback interface. */
    public static AdminClient forwarded(NodeLauncher node, String address) {
        return new AdminClient(node, true, address);
    }

    /** Reads the token and, unless forwarded, the address; false if a file is missing. Must precede any request. */
    public boolean readCredentials() throws IOException {
        try {
            if (!forwarded) {
                address = Files.readString(node.stateDirectory().resolve("admin.address"))
                        .strip();
            }
            token = Files.readString(node.stateDirectory().resolve("admin.token"))
                    .strip();
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Sends a GET request, or a POST request if there is a body, which is written as JSON. */
    public <T> HttpResponse<T> send(String path, @Nullable Map<String, ?> body, HttpResponse.BodyHandler<T> handler)
            throws IOException {
        HttpRequest.Builder request = request(address, path).header("Authorization", "Bearer " + token);
        if (body != null) {
            request.POST(
                    HttpRequest.BodyPublishers.ofString(JsonTrees.tree(body).toString()));
        }
        return await(HTTP.sendAsync(request.build(), handler));
    }

    /**
     * Like {@link #send}, but also reaches a node in another network namespace, by running curl there.
     *
     * @return the body of the response, whatever its status
     * @throws BenchException if there is no response
     */
    public String sendForText(String path, @Nullable Map<String, ?> body) {
        try {
            return node.runner().isEmpty()
                    ? send(path, body, HttpResponse.BodyHandlers.ofString()).body()
                    : Shell.run(curlCommand(path), body == null ? List.of() : List.of("--data", JsonTrees.tree(body)));
        } catch (IOException e) {
            throw new BenchException("cannot call " + path + " on " + node.name() + ": " + e, e);
        }
    }

    /** Sends a GET request as {@link #sendForText} does, and parses the response as JSON. */
    public JsonNode getJson(String path) {
        return JsonTrees.parse(sendForText(path, null));
    }

    /** Writes the authorization header to a file, and returns a curl command that requests a path with it. */
    public List<String> curlCommand(String path) throws IOException {
        // Other users could read a token on the command line.
        Path headerFile = Files.writeString(node.stateDirectory().resolve("header"), "Authorization: Bearer " + token);
        return Shell.words(
                node.runner(),
                "curl",
                "-q",
                "-sS",
                "--noproxy",
                "*",
                "--header",
                "@" + headerFile,
                "http://" + address + path);
    }

    /** Gets a manifest or blob from the registry mirror of a {@link #forwarded} node, at {@code HOST:PORT}. */
    public HttpResponse<byte[]> pull(String mirror, String path, String accept) throws IOException {
        return await(HTTP.sendAsync(
                request(mirror, path).header("Accept", accept).build(), HttpResponse.BodyHandlers.ofByteArray()));
    }

    /** Opens a streamed response, which lasts until the node or the caller closes it. Any status but 200 is an error. */
    public InputStream stream(String path) throws IOException {
        HttpResponse<InputStream> response = send(path, null, HttpResponse.BodyHandlers.ofInputStream());
        if (response.statusCode() != 200) {
            response.body().close();
            throw new IOException("status " + response.statusCode());
        }
        return response.body();
    }

    public WebSocket openWebSocket(String path, WebSocket.Listener listener) throws IOException {
        return await(HTTP.newWebSocketBuilder()
                .header("Authorization", "Bearer " + token)
                .buildAsync(URI.create("ws://" + address + path), listener));
    }

    /** Returns the result of an asynchronous HTTP or WebSocket call, waiting at most {@link #TIMEOUT}. */
    public static <T> T await(CompletableFuture<T> future) throws IOException {
        try {
            return future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            future.cancel(true);
            throw new IOException("no response within " + TIMEOUT.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            throw BenchException.interrupted(e);
        }
    }

    private HttpRequest.Builder request(String server, String path) {
        URI uri = URI.create("http://" + server + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        return forwarded ? request.header("Host", "localhost:" + uri.getPort()) : request;
    }
}
