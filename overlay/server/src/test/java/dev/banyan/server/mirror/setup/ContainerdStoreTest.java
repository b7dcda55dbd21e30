package dev.banyan.server.mirror.setup;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.mirror.common.MirroredHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes, of which the holder has a content store, and a registry that requires a key in a header of its own. */
@Tag("long")
class ContainerdStoreTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final String HOLDER = "issuer";
    private static final String OTHER = "other";
    private static final Map<String, Integer> PORTS = Map.of(HOLDER, FreePorts.next(), OTHER, FreePorts.next());
    private static final String[] LOGIN = {MirroredHeaders.FORWARD, "x-key", "X-Key", "good"};
    private static final Random RANDOM = new Random(1);

    @TempDir
    static Path root;

    private static TokenCluster nodes;
    private static WebServer registry;

    @BeforeAll
    static void start() throws IOException {
        registry = new WebServer();
        Files.createDirectories(root.resolve("store/blobs/sha256"));
        nodes = new TokenCluster(root).init();
        nodes.join(nodes.token("--name", OTHER), OTHER).succeeds();
        nodes.stop(HOLDER);
        nodes.start(HOLDER, mirror(HOLDER), "banyan.mirror.content-store=\"" + root.resolve("store") + "\"");
        nodes.start(OTHER, mirror(OTHER));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(new ObjectMapper()
                                .readTree(nodes.at(OTHER, "tree", "--json")
                                        .succeeds()
                                        .out())
                                .path("nodes"))
                        .hasSize(2));
    }

    private static String mirror(String node) {
        return "banyan.mirror.ports." + PORTS.get(node) + "=\"" + registry.uri("") + "\"";
    }

    @AfterAll
    static void stop() {
        nodes.close();
        registry.close();
    }

    private static final class Layer {
        final byte[] content;
        final String digest;
        final Path file;
        final String path;

        /** @param isDownloadable whether the registry sends more than the first byte */
        Layer(int bytes, boolean isDownloadable) throws IOException {
            content = new byte[bytes];
            RANDOM.nextBytes(content);
            digest = Sha256.prefixedHex(content);
            file = Files.write(root.resolve("store/blobs/sha256/" + Sha256.hex(content)), content);
            path = "/v2/private/blobs/" + digest;
            registry.answer(path, exchange -> {
                if (!"good".equals(exchange.getRequestHeaders().getFirst("X-Key"))) {
                    exchange.sendResponseHeaders(401, -1);
                    return;
                }
                if (!isDownloadable
                        && !"bytes=0-0".equals(exchange.getRequestHeaders().getFirst("Range"))) {
                    // A download that starts before the holder has responded gets nothing, and is taken over.
                    exchange.getResponseHeaders().set("Retry-After", "1");
                    exchange.sendResponseHeaders(503, -1);
                    return;
                }
                registry.send(exchange, content, "\"1\"");
            });
        }

        boolean isCachedAt(String node) {
            return new ContentCache(nodes.directory(node).resolve("state/content"), Long.MAX_VALUE).has(digest);
        }
    }

    private static HttpResponse<byte[]> get(String node, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORTS.get(node) + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return CLIENT.sendAsync(request.timeout(SOON).build(), HttpResponse.BodyHandlers.ofByteArray())
                .join();
    }

    @ParameterizedTest
    @ValueSource(strings = {HOLDER, OTHER})
    void anAuthorizedClientGetsALayerInPlace(String node) throws IOException {
        Layer layer = new Layer(700_000, false);

        HttpResponse<byte[]> response = get(node, layer.path, LOGIN);

        assertThat(response.body()).isEqualTo(layer.content);
        assertThat(response.headers().firstValue(MirroredHeaders.SOURCE))
                .contains(node.equals(HOLDER) ? "STORE" : "GROUP");
        assertThat(layer.isCachedAt(HOLDER)).isFalse();
        assertThat(layer.file).hasBinaryContent(layer.content);
        assertThat(get(node, layer.path).statusCode()).isEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(strings = {HOLDER, OTHER})
    void aDamagedLayerComesFromTheRegistry(String node) throws IOException {
        Layer layer = new Layer(700_000, true);
        Files.write(layer.file, new byte[layer.content.length]);

        assertThat(get(node, layer.path, LOGIN).body()).isEqualTo(layer.content);
        assertThat(layer.file).exists();
    }

    /** The claimant waits for the lease of the holder to lapse. */
    @Test
    @Tag("extended")
    void aLargeDamagedLayerFailsAtMostOnePull() throws IOException {
        Layer layer = new Layer(33 << 20, true);
        byte[] damaged = layer.content.clone();
        damaged[0]++;
        Files.write(layer.file, damaged);

        try {
            assertThat(Sha256.prefixedHex(get(OTHER, layer.path, LOGIN).body())).isEqualTo(layer.digest);
        } catch (CompletionException aborted) {
            assertThat(Sha256.prefixedHex(get(OTHER, layer.path, LOGIN).body())).isEqualTo(layer.digest);
        }
    }

    @Test
    void aCollectedLayerComesFromTheRegistry() throws IOException {
        Layer layer = new Layer(1000, true);
        assertThat(get(HOLDER, layer.path, LOGIN).body()).isEqualTo(layer.content);
        Files.delete(layer.file);

        assertThat(get(OTHER, layer.path, LOGIN).body()).isEqualTo(layer.content);
    }

    @ParameterizedTest
    @ValueSource(strings = {HOLDER, OTHER})
    void aDigestAloneOpensNoLayer(String node) throws IOException {
        Layer layer = new Layer(1000, true);
        Path output = root.resolve(node + ".out");

        assertThat(get(node, layer.path).statusCode()).isEqualTo(401);
        assertThat(get(node, layer.path, "X-Key", "good").statusCode()).isEqualTo(401);
        assertThat(get(node, "/v2/public/blobs/" + layer.digest).statusCode()).isEqualTo(404);
        try (WebServer unlisted = new WebServer().file(layer.path, new byte[layer.content.length], "\"1\"")) {
            String url = unlisted.uri(layer.path).toString();
            assertThat(nodes.at(node, "get", url, "--digest", layer.digest, "-o", output.toString())
                            .err())
                    .contains("digest");
        }
        assertThat(output).doesNotExist();
        assertThat(List.of(HOLDER, OTHER)).noneMatch(layer::isCachedAt);
    }
}
