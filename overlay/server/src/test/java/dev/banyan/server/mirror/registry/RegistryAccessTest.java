package dev.banyan.server.mirror.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.daemon.ServerSettings;
import dev.banyan.server.daemon.StandaloneNode;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.config.MirrorSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real node, and a registry that keeps its repositories in a project and gives anonymous clients a token. */
@Tag("long")
class RegistryAccessTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final String NOBODY = "";
    private static final String GUEST = "Bearer guest";
    private static final String OWNER = "Bearer owner";

    private static StandaloneNode node;
    private static WebServer registry;
    private static MirrorSettings settings;
    private static int port;
    private static volatile int outage;

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws IOException {
        registry = new WebServer().file("/token", "{\"token\":\"guest\"}".getBytes(StandardCharsets.UTF_8), "\"1\"");
        registry.answer("/v2/", exchange -> refuse(exchange, ""));
        port = FreePorts.next();
        OverlaySettings config = NodeConfig.load(
                Files.writeString(directory.resolve("a.conf"), """
                banyan { name = a, light = on, mirror.serve-public-tags = on, state-directory = "%s", mirror.ports { "%d" = "r.test=%s" } }
                """.formatted(
                                directory.resolve("a"), port, registry.uri("/v2/hub"))),
                List.of("banyan.origin.certificates-directory=\"" + directory.resolve("certificates") + "\""));
        settings = ServerSettings.from(config).mirror();
        node = StandaloneNode.start(config);
    }

    @AfterAll
    static void stop() {
        node.close();
        registry.close();
    }

    @AfterEach
    void recover() {
        outage = 0;
    }

    private static void refuse(HttpExchange exchange, String scope) throws IOException {
        exchange.getResponseHeaders()
                .set("WWW-Authenticate", "Bearer realm=\"" + registry.uri("/token") + "\"" + scope);
        exchange.sendResponseHeaders(outage > 0 ? outage : 401, -1);
    }

    private static String digest(String content) {
        return "sha256:" + Sha256.hex(content);
    }

    /** HEAD is open to everybody. */
    private static String store(String path, String content, String... readers) {
        registry.answer("/v2/hub/" + path, exchange -> {
            String login =
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Authorization"), NOBODY);
            if (outage == 0
                    && (List.of(readers).contains(login)
                            || exchange.getRequestMethod().equals("HEAD"))) {
                exchange.getResponseHeaders().set("Content-Type", "application/vnd.oci.image.manifest.v1+json");
                exchange.getResponseHeaders().set(Relay.DIGEST_HEADER, digest(content));
                registry.send(exchange, content.getBytes(StandardCharsets.UTF_8), "\"1\"");
            } else {
                refuse(exchange, ",scope=\"repository:hub/" + path.replaceFirst("/.*", "") + ":pull\"");
            }
        });
        return path;
    }

    /** Returns the paths of the tag, the manifest and the layer. */
    private static List<String> image(String name, String tag, String layer, String... readers) {
        String manifest = "{\"layers\":[{\"digest\":\"" + digest(layer) + "\"}]}";
        return List.of(
                store(name + "/manifests/" + tag, manifest, readers),
                store(name + "/manifests/" + digest(manifest), manifest, readers),
                store(name + "/blobs/" + digest(layer), layer, readers));
    }

    private static HttpResponse<String> get(String path, String login) {
        return get(port, path, login);
    }

    private static HttpResponse<String> get(int port, String path, String login) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v2/" + path));
        return CLIENT.sendAsync(
                        (login.isEmpty() ? request : request.header("Authorization", login)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static List<Integer> pull(List<String> image, String login) {
        return image.stream().map(path -> get(path, login).statusCode()).toList();
    }

    /** The node's anonymous checks run in order, so the start of another one shows that the earlier ones are complete. */
    private static void awaitChecks(String name) {
        String path = store(name + "-after/blobs/" + digest(name), name, OWNER);
        get(path, OWNER);
        await().until(() -> Collections.frequency(registry.requests(), "PROBE /v2/hub/" + path) > 1);
    }

    @Test
    void aPrivateImageIsServedNeitherAfterHeadAloneNorDuringAnOutage() {
        List<String> image = image("private", "1", "secret", OWNER);
        assertThat(pull(image, OWNER)).containsOnly(200);
        awaitChecks("private");
        assertThat(pull(image, GUEST)).containsOnly(401);
        assertThat(pull(image, NOBODY)).containsOnly(401);

        List<String> lure = image("lure", "1", "secret", NOBODY);
        store(lure.get(2), "secret", OWNER);
        assertThat(pull(lure, NOBODY)).containsExactly(200, 200, 401);

        outage = 503;
        assertThat(pull(image, NOBODY)).containsOnly(503);
        assertThat(pull(image, OWNER)).containsOnly(503);
        assertThat(pull(lure, NOBODY))
                .as("a public manifest that names a private layer")
                .containsOnly(503);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPublicImageIsServedDuringAnOutageButNotAtARateLimit(boolean needsToken) {
        String name = "public-" + needsToken;
        List<String> image = image(name, "1", name, OWNER, needsToken ? GUEST : NOBODY);
        assertThat(pull(image, needsToken ? OWNER : NOBODY)).containsOnly(200);
        awaitChecks(name);

        outage = 503;
        assertThat(pull(image, NOBODY)).containsOnly(200);
        assertThat(get(image.get(2), NOBODY).body()).isEqualTo(name);
        outage = 429;
        assertThat(pull(image, NOBODY)).containsOnly(429);
    }

    @Test
    void byDefaultOnlyDigestsAreServedDuringAnOutage() throws IOException {
        int own = FreePorts.next();
        Path file = Files.writeString(
                directory.resolve("b.conf"), """
                banyan { name = b, light = on, state-directory = "%s", mirror.ports { "%d" = "r.test=%s" } }
                """.formatted(directory.resolve("b"), own, registry.uri("/v2/hub")));
        List<String> image = image("pinned", "1", "pinned", NOBODY);
        try (StandaloneNode ignored = StandaloneNode.start(NodeConfig.load(file, List.of()))) {
            assertThat(image).map(path -> get(own, path, NOBODY).statusCode()).containsOnly(200);

            outage = 503;

            assertThat(image).map(path -> get(own, path, NOBODY).statusCode()).containsExactly(503, 200, 200);
        }
    }

    @Test
    void latestIsNeverResolvedFromTheCache() {
        List<String> image = image("moving", "latest", "moving", NOBODY);
        pull(image, NOBODY);
        outage = 503;
        assertThat(pull(image, NOBODY)).containsExactly(503, 200, 200);
    }

    @Test
    void anImageThatHasBecomePrivateIsWithdrawn() {
        assertThat(pull(image("closed", "1", "closed", NOBODY), NOBODY)).containsOnly(200);
        List<String> image = image("closed", "1", "closed", OWNER);
        assertThat(pull(image, GUEST)).containsOnly(401);
        outage = 503;
        assertThat(pull(image, NOBODY)).containsOnly(503);
    }

    @Test
    void onlyClientsOtherThanContainerdAreToldThatTheirScopeLacksTheProject() {
        String tag = image("scoped", "1", "scoped", OWNER).get(0);
        assertThat(get(tag, GUEST).headers().firstValue("WWW-Authenticate").orElseThrow())
                .endsWith("scope=\"repository:hub/scoped:pull\",error=\"insufficient_scope\"");
        assertThat(get(tag + "?ns=r.test", GUEST)
                        .headers()
                        .firstValue("WWW-Authenticate")
                        .orElseThrow())
                .doesNotContain("error");
    }

    @Test
    @Tag("extended")
    void skopeoPullsFromAProjectWithTheRegistrysScope() throws Exception {
        image("project", "1", "project", "Bearer scoped");
        registry.answer("/token", exchange -> {
            boolean isScoped =
                    String.valueOf(exchange.getRequestURI().getQuery()).contains("repository:hub/project:pull");
            registry.send(
                    exchange,
                    "{\"token\":\"%s\"}"
                            .formatted(isScoped ? "scoped" : "guest")
                            .getBytes(StandardCharsets.UTF_8),
                    "\"1\"");
        });
        Process skopeo = new ProcessBuilder(
                        "skopeo",
                        "--command-timeout=60s",
                        "inspect",
                        "--raw",
                        "--no-creds",
                        "--tls-verify=false",
                        "docker://127.0.0.1:" + port + "/project:1")
                .redirectErrorStream(true)
                .start();
        assertThat(skopeo.getInputStream().readAllBytes()).asString().contains(digest("project"));
    }

    @Test
    void theDoctorsProbeSeesAFailureThatTheCacheHidesFromClients() {
        get("absent/manifests/1", NOBODY);
        assertThat(MirrorProbe.probeAll(settings)).containsExactly(new MirrorProbe("r.test", Optional.empty(), false));
        outage = 503;
        assertThat(get("", NOBODY).statusCode()).isEqualTo(200);
        assertThat(MirrorProbe.probeAll(settings).get(0).failure().orElseThrow())
                .contains("503");
    }

    @Test
    void aLoginPageDoesNotMakeALayerPublic() {
        String layer = image("portal", "1", "behind a portal", OWNER).get(2);
        assertThat(get(layer, OWNER).body()).isEqualTo("behind a portal");
        awaitChecks("portal");
        registry.file("/login", "log in".getBytes(StandardCharsets.UTF_8), "\"1\"");
        registry.answer("/v2/hub/" + layer, exchange -> {
            exchange.getResponseHeaders().set("Location", "/login");
            exchange.sendResponseHeaders(outage > 0 ? outage : 302, -1);
        });
        assertThat(get(layer, NOBODY).body()).isEqualTo("log in");

        outage = 503;

        assertThat(get(layer, NOBODY).statusCode()).isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource({"max-age=0, 200", "no-store, 503", "private, 503", "no-cache, 503", "must-revalidate, 503"})
    void theRegistryAndNotItsStorageDecidesAboutUseDuringAnOutage(String directive, int expected) {
        String layer = "directives/blobs/" + digest(directive);
        registry.answer("/storage", exchange -> {
            exchange.getResponseHeaders().set("Cache-Control", "private");
            registry.send(exchange, directive.getBytes(StandardCharsets.UTF_8), "\"1\"");
        });
        registry.answer("/v2/hub/" + layer, exchange -> {
            exchange.getResponseHeaders().set("Cache-Control", directive);
            exchange.getResponseHeaders()
                    .set("Location", "http://localhost:" + registry.uri("").getPort() + "/storage");
            exchange.sendResponseHeaders(outage > 0 ? outage : 307, -1);
        });
        assertThat(get(layer, NOBODY).body()).isEqualTo(directive);

        outage = 503;

        assertThat(get(layer, NOBODY).statusCode()).isEqualTo(expected);
    }

    @Test
    void oneRefusalWithdrawsTheRepositoryUntilItIsPublicAgain() {
        List<String> image = image("whole", "1", "whole", NOBODY);
        assertThat(pull(image, NOBODY)).containsOnly(200);
        assertThat(get(image("whole", "latest", "next", OWNER).get(0), GUEST).statusCode())
                .isEqualTo(401);
        awaitChecks("whole");

        outage = 503;
        assertThat(pull(image, NOBODY)).containsOnly(503);

        outage = 0;
        pull(image, NOBODY);
        outage = 503;
        assertThat(pull(image, NOBODY)).containsOnly(200);
    }

    /** Stores a record as a transfer from another member does. */
    private static void putRecordOfFormat1(String path, String content, Duration age) throws IOException {
        long millis = System.currentTimeMillis() - age.toMillis();
        String entry = """
                {"format":1,"receivedMillis":%d,"freshness":{"generatedMillis":0,"staleMillis":0,\
                "expiryMillis":9000000000000},"url":"","status":200,\
                "fields":{"Content-Type":[""],"Content-Length":["%d"]},"contentKey":"%s"}
                """.formatted(millis, content.length(), digest(content));
        new ContentCache(directory.resolve("a/content"), Long.MAX_VALUE)
                .put(
                        "response " + Sha256.hex(registry.uri("/v2/hub/" + path) + "\n\npublic image"),
                        entry.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aChallengeRechecksAnOldRecordAndAnotherMemberDoesNotUndoTheRefusal() throws IOException {
        String layer = image("aged", "1", "aged", NOBODY).get(2);
        get(layer, NOBODY);
        outage = 503;
        putRecordOfFormat1(layer, "aged", Duration.ofHours(25));
        assertThat(get(layer, NOBODY).statusCode()).isEqualTo(503);
        putRecordOfFormat1(layer, "aged", Duration.ofHours(2));
        assertThat(get(layer, NOBODY).body()).isEqualTo("aged");

        outage = 0;
        assertThat(get(store(layer, "aged", OWNER), NOBODY).statusCode()).isEqualTo(401);
        awaitChecks("aged");
        putRecordOfFormat1(layer, "aged", Duration.ofHours(2));

        outage = 503;
        assertThat(get(layer, NOBODY).statusCode()).isEqualTo(503);
    }

    @Test
    void aTokenForTheNodesCertificateIsNotAnonymous() throws IOException {
        try (WebServer tokens =
                new WebServer().file("/token", "{\"token\":\"owner\"}".getBytes(StandardCharsets.UTF_8), "\"1\"")) {
            Path certificates =
                    directory.resolve("certificates/" + tokens.uri("").getAuthority());
            Files.createFile(Files.createDirectories(certificates).resolve("a.cert"));
            String layer = "certified/blobs/" + digest("certified");
            registry.answer("/v2/hub/" + layer, exchange -> {
                if (exchange.getRequestHeaders().containsKey("Authorization")) {
                    registry.send(exchange, "certified".getBytes(StandardCharsets.UTF_8), "\"1\"");
                } else {
                    exchange.getResponseHeaders()
                            .set("WWW-Authenticate", "Bearer realm=\"" + tokens.uri("/token") + "\"");
                    exchange.sendResponseHeaders(outage > 0 ? outage : 401, -1);
                }
            });
            assertThat(get(layer, OWNER).body()).isEqualTo("certified");
            awaitChecks("certified");

            outage = 503;

            assertThat(get(layer, NOBODY).statusCode()).isEqualTo(503);
        }
    }
}
