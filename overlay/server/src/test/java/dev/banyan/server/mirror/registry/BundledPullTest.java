package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.mirror.common.MirroredHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes, the last in another site, and a registry on which the token of each repository is its name. */
@Tag("long")
class BundledPullTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final List<String> NAMES = List.of("issuer", "second", "remote");
    private static final int LAYERS = 24;
    private static final int BUNDLED = 20;

    private static TokenCluster nodes;
    private static WebServer registry;
    private static List<Integer> ports;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        registry = new WebServer();
        ports = NAMES.stream().map(name -> FreePorts.next()).toList();
        nodes = new TokenCluster(directory).init();
        for (String name : NAMES.subList(1, NAMES.size())) {
            nodes.join(nodes.token("--name", name), name).succeeds();
        }
        nodes.stop(NAMES.get(0));
        for (int node = 0; node < NAMES.size(); node++) {
            nodes.start(
                    NAMES.get(node),
                    "banyan.labels.site=" + (node == 2 ? "west" : "east"),
                    "banyan.mirror.ports." + ports.get(node) + "=\"" + registry.uri("") + "\"");
        }
        for (String name : NAMES) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(new ObjectMapper()
                                    .readTree(nodes.at(name, "tree", "--json")
                                            .succeeds()
                                            .out())
                                    .path("nodes"))
                            .hasSize(NAMES.size()));
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
        registry.close();
    }

    private static String digest(String content) {
        return Sha256.PREFIX + Sha256.hex(content);
    }

    private static ContentCache cache(int node) {
        return new ContentCache(nodes.directory(NAMES.get(node)).resolve("state/content"), Long.MAX_VALUE);
    }

    private static final class Image {
        final String name;
        final List<String> layers;
        final String manifest;

        Image(String name) {
            this.name = name;
            layers = IntStream.range(0, LAYERS)
                    .mapToObj(index -> (name + index).repeat(1000))
                    .toList();
            manifest = layers.stream()
                    .map(layer -> "{\"digest\":\"%s\",\"size\":%d}".formatted(digest(layer), layer.length()))
                    .collect(Collectors.joining(",", "{\"layers\":[", "]}"));
            serve(path(manifest), manifest);
            layers.forEach(layer -> serve(path(layer), layer));
        }

        String path(String content) {
            return "/v2/" + name + (content.equals(manifest) ? "/manifests/" : "/blobs/") + digest(content);
        }

        void serve(String path, String content) {
            registry.answer(path, exchange -> {
                exchange.getResponseHeaders().set("Content-Type", "application/vnd.oci.image.manifest.v1+json");
                exchange.getResponseHeaders().set("Connection", "close");
                if (name.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                    registry.send(exchange, content.getBytes(StandardCharsets.UTF_8), "\"1\"");
                } else {
                    exchange.sendResponseHeaders(401, -1);
                }
            });
        }

        HttpResponse<String> get(int node, String content, String token) {
            URI uri = URI.create("http://127.0.0.1:" + ports.get(node) + path(content));
            return CLIENT.sendAsync(
                            HttpRequest.newBuilder(uri)
                                    .timeout(SOON)
                                    .header("Authorization", token)
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
        }

        /** Pulls the manifest and the first layers, and returns their sources. */
        List<String> pull(int node, int count) {
            assertThat(get(node, manifest, name).body()).isEqualTo(manifest);
            List<String> sources = new ArrayList<>();
            for (String layer : layers.subList(0, count)) {
                HttpResponse<String> response = get(node, layer, name);
                assertThat(response.body()).isEqualTo(layer);
                sources.add(
                        response.headers().firstValue(MirroredHeaders.SOURCE).orElse(""));
            }
            return sources;
        }

        List<Integer> requests(String method) {
            return layers.stream()
                    .map(layer -> Collections.frequency(registry.requests(), method + " " + path(layer)))
                    .toList();
        }

        boolean hasArrivedInBundleAt(int node) {
            return cache(node).items().stream()
                    .flatMap(item -> Bundle.parse(item.key()).stream())
                    .flatMap(bundle -> bundle.parts().stream())
                    .anyMatch(part -> part.key().equals(digest(layers.get(BUNDLED))));
        }
    }

    @Test
    void layersAreDownloadedWithoutASeparateCheckAndBundledWithinASite() {
        Image image = new Image("plain");
        assertThat(image.pull(0, LAYERS)).containsOnly("ORIGIN");
        assertThat(image.requests("PROBE")).contains(0);

        assertThat(image.pull(1, LAYERS)).containsOnly("GROUP");
        await().atMost(SOON).until(() -> image.hasArrivedInBundleAt(1));
        assertThat(image.pull(1, LAYERS)).containsOnly("STORE");

        assertThat(image.pull(2, LAYERS)).containsOnly("GROUP");
        assertThat(image.hasArrivedInBundleAt(2)).isFalse();
        assertThat(image.requests("GET")).containsOnly(1);
    }

    @Test
    void concurrentPullsDownloadEachLayerOnce() {
        Image image = new Image("concurrent");
        IntStream.of(0, 1, 1, 2)
                .mapToObj(node ->
                        CompletableFuture.runAsync(() -> image.pull(node, LAYERS), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(image.requests("GET")).containsOnly(1);
    }

    @Test
    void aLayerThatAnotherMemberHasIsNotDownloadedAgain() {
        Image image = new Image("overlap");
        image.get(2, image.layers.get(BUNDLED), image.name);
        image.pull(1, LAYERS);
        assertThat(image.requests("GET")).containsOnly(1);
    }

    @Test
    void anAbandonedPullDownloadsNothingMoreAndAnotherMemberCompletesIt() {
        Image image = new Image("abandoned");
        image.pull(1, BUNDLED);
        assertThat(image.requests("GET").subList(BUNDLED, LAYERS)).containsOnly(0);
        image.pull(0, LAYERS);
        assertThat(image.requests("GET")).containsOnly(1);
    }

    @Test
    void aBundleAuthorizesNoClient() {
        Image image = new Image("private");
        String layer = image.layers.get(BUNDLED);
        image.pull(0, LAYERS);
        image.pull(1, BUNDLED);
        await().atMost(SOON).until(() -> cache(1).has(digest(layer)));
        assertThat(image.get(1, layer, "other").statusCode()).isEqualTo(401);

        registry.answer(image.path(layer), exchange -> exchange.sendResponseHeaders(404, -1));
        assertThat(image.get(1, layer, image.name).statusCode())
                .as("a digest that only the manifest names")
                .isEqualTo(404);
    }

    @Test
    void aLeaseAuthorizesNoClient() {
        Image image = new Image("leased");
        image.pull(0, BUNDLED);
        assertThat(image.get(0, image.layers.get(BUNDLED), "other").statusCode())
                .isEqualTo(401);
        image.pull(0, LAYERS);
    }

    @Test
    void wrongContentOfTheRegistryIsNotCached() {
        Image image = new Image("wrong");
        String layer = image.layers.get(BUNDLED);
        image.pull(0, BUNDLED);
        registry.answer(image.path(layer), exchange -> {
            image.serve(image.path(layer), layer);
            registry.send(exchange, new byte[layer.length()], "\"1\"");
        });
        image.pull(0, LAYERS);
    }

    @Test
    void onlyADamagedLayerIsDownloadedAgain() throws IOException {
        Image image = new Image("damaged");
        String layer = image.layers.get(BUNDLED);
        image.pull(0, LAYERS);
        Files.write(cache(0).path(digest(layer)), new byte[layer.length()]);
        image.pull(1, LAYERS);
        assertThat(image.requests("GET")).containsOnly(1, 2).containsOnlyOnce(2);
    }

    @Test
    void onlyARemovedLayerIsDownloadedAgain() {
        Image image = new Image("removed");
        image.pull(0, LAYERS);
        assertThat(cache(0).removeEntry(digest(image.layers.get(BUNDLED)))).isTrue();
        image.pull(1, LAYERS);
        assertThat(image.requests("GET")).containsOnly(1, 2).containsOnlyOnce(2);
    }
}
