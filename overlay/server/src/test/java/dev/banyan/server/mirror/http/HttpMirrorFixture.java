package dev.banyan.server.mirror.http;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** A real node that mirrors the path /repo of a web server on loopback, and all of a second server. */
abstract class HttpMirrorFixture {
    static final String LARGE = "0123456789".repeat(10_000);
    static final String TAG = "\"1\"";
    static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static StandaloneNode node;
    static WebServer origin;
    static int port;
    static WebServer files;
    static int filesPort;
    static Path certificates;
    static ContentCache cache;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        origin = new WebServer();
        port = FreePorts.next();
        files = new WebServer();
        cache = new ContentCache(directory.resolve("a/content"), Long.MAX_VALUE);
        certificates = directory.resolve("certificates");
        filesPort = FreePorts.next();
        Path config = Files.writeString(directory.resolve("a.conf"), """
                banyan { name = a, light = on, state-directory = "%s", mirror.http { "%d" = "%s", "%d" = "%s" } }
                """.formatted(
                        directory.resolve("a"), port, origin.uri("/repo/"), filesPort, files.uri("")));
        node = StandaloneNode.start(
                NodeConfig.load(config, List.of("banyan.origin.certificates-directory=\"" + certificates + "\"")));
    }

    @AfterAll
    static void stop() {
        node.close();
        origin.close();
        files.close();
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static HttpResponse<String> send(String method, String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        return CLIENT.send(
                (headers.length > 0 ? request.headers(headers) : request).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    static String raw(String target, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(bytes("GET " + target + " HTTP/1.0\r\nHost: " + host + "\r\n\r\n"));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Serves a file with these header names and values. */
    static void serve(String path, String content, String... fields) {
        origin.answer("/repo" + path, exchange -> {
            for (int i = 0; i < fields.length; i += 2) {
                exchange.getResponseHeaders().add(fields[i], fields[i + 1]);
            }
            origin.send(exchange, bytes(content), '"' + Integer.toString(content.hashCode()) + '"');
        });
    }

    static void fail(String path, int status) {
        origin.answer("/repo" + path, exchange -> exchange.sendResponseHeaders(status, -1));
    }

    /** The methods with which the origin was asked for a path. */
    static List<String> asked(String path) {
        return origin.requests().stream()
                .filter(line -> line.endsWith(" /repo" + path))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes(text));
        }
        return packed.toByteArray();
    }
}
