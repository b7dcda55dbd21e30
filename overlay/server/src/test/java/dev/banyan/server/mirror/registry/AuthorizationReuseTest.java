package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node that reuses authorizations, and a registry on which the token of each repository is its name. */
@Tag("long")
class AuthorizationReuseTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static StandaloneNode node;
    private static WebServer registry;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        registry = new WebServer();
        port = FreePorts.next();
        Path config = Files.writeString(
                directory.resolve("a.conf"), """
                banyan { name = a, light = on, state-directory = "%s" }
                banyan { mirror.ports { "%d" = "%s" }, origin.reuse-authorization = 60s }
                """.formatted(directory.resolve("a"), port, registry.uri("")));
        node = StandaloneNode.start(NodeConfig.load(config, List.of()));
    }

    @AfterAll
    static void stop() {
        node.close();
        registry.close();
    }

    private static String path(String repository, String kind, String content) {
        return "/v2/" + repository + "/" + kind + "/sha256:" + Sha256.hex(content);
    }

    private static String store(String repository, String kind, String content) {
        registry.answer(path(repository, kind, content), exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/vnd.oci.image.manifest.v1+json");
            if (repository.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                registry.send(exchange, content.getBytes(StandardCharsets.UTF_8), "\"1\"");
            } else {
                exchange.sendResponseHeaders(401, -1);
            }
        });
        return path(repository, kind, content);
    }

    private static String layer(String content) {
        return "{\"digest\":\"sha256:%s\",\"size\":%d}".formatted(Sha256.hex(content), content.length());
    }

    private static HttpResponse<String> get(String path, String token) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header("Authorization", token)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Pulls the manifest and the first of two layers. */
    private static void beginPull(String repository, String secondLayer) throws Exception {
        String manifest = "{\"layers\":[" + layer(repository) + "," + secondLayer + "]}";
        assertThat(get(store(repository, "manifests", manifest), repository).body())
                .isEqualTo(manifest);
        assertThat(get(store(repository, "blobs", repository), repository).body())
                .isEqualTo(repository);
    }

    @Test
    void theNextLayerIsReadAheadAndServedOnlyToTheSameCredentials() throws Exception {
        String next = store("app", "blobs", "next");
        beginPull("app", layer("next"));
        await().atMost(SOON).until(() -> registry.requests().contains("GET " + next));

        assertThat(get(next, "app").body()).isEqualTo("next");
        assertThat(registry.requests())
                .filteredOn(line -> line.endsWith(next))
                .containsExactly("PROBE " + next, "GET " + next);
        assertThat(get(next, "other").statusCode()).isEqualTo(401);
    }

    @Test
    void aManifestDoesNotOpenTheBlobsOfAnotherRepository() throws Exception {
        beginPull("private", layer("private"));
        beginPull("own", layer("private"));

        assertThat(get(path("own", "blobs", "private"), "own").statusCode()).isEqualTo(404);
        assertThat(get(path("private", "blobs", "private"), "own").statusCode()).isEqualTo(401);
    }

    @Test
    void aLayerWhoseManifestStatesTheWrongSizeIsNotReadAheadButServed() throws Exception {
        String next = store("sized", "blobs", "longer");
        beginPull("sized", layer("longer").replace(":6}", ":2}"));
        assertThat(get(next, "sized").body()).isEqualTo("longer");
        assertThat(registry.requests())
                .filteredOn(line -> line.endsWith(next))
                .containsExactly("PROBE " + next, "PROBE " + next, "GET " + next);
    }

    @Test
    void anAuthorizationExpiresEvenWhileItIsUsed() {
        AuthorizationCache authorizations = new AuthorizationCache(Duration.ofNanos(60));
        authorizations.add("request", 0, new CompletableFuture<>());
        assertThat(authorizations.find("request", 59)).isPresent();
        assertThat(authorizations.find("request", 60)).isEmpty();
    }

    @Test
    void aLifetimeOfZeroDisablesReuse() {
        AuthorizationCache authorizations = new AuthorizationCache(Duration.ZERO);
        authorizations.add("request", 1, new CompletableFuture<>());
        assertThat(authorizations.find("request", 0)).isEmpty();
    }
}
