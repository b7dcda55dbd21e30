package dev.banyan.server.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FreePorts;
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
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node, and a web server on loopback that answers as a registry does. */
class MirrorServerTest {
    private static final byte[] BLOB = "the bytes of a layer".getBytes(StandardCharsets.UTF_8);
    private static final byte[] MANIFEST = "{\"schemaVersion\":2}".getBytes(StandardCharsets.UTF_8);
    private static final String TYPE = "application/vnd.oci.image.manifest.v1+json";
    private static final String CHALLENGE = "Bearer realm=\"https://auth.test/token\",service=\"registry\"";

    @TempDir
    static Path directory;

    private static StandaloneNode node;
    private static WebServer registry;
    private static int named;
    private static int own;

    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        registry = new WebServer();
        registry.answer("/v2/", exchange -> {
            exchange.getResponseHeaders().set("WWW-Authenticate", CHALLENGE);
            exchange.sendResponseHeaders(401, -1);
        });
        give("/v2/team/app/blobs/" + digest(BLOB), BLOB, "application/octet-stream");
        give("/v2/team/app/manifests/latest", MANIFEST, TYPE);
        give("/v2/team/app/manifests/" + digest(MANIFEST), MANIFEST, TYPE);
        named = FreePorts.next();
        own = FreePorts.next();
        String address = "http://127.0.0.1:" + registry.uri("/").getPort();
        Path config = Files.writeString(
                directory.resolve("a.conf"), """
                banyan {
                  name = a
                  light = on
                  state-directory = "%s"
                  origin.limit = 1 KiB
                  mirror { port = %d, registries = ["%s"], ports { "%d" = "%s" } }
                }
                """.formatted(directory.resolve("a"), named, address, own, address));
        node = StandaloneNode.start(NodeConfig.load(config, List.of()));
    }

    @AfterAll
    static void stop() {
        node.close();
        registry.close();
    }

    private static String digest(byte[] content) throws Exception {
        return "sha256:"
                + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    }

    /** To whoever shows the token. */
    private static void give(String path, byte[] content, String type) throws Exception {
        String digest = digest(content);
        registry.answer(path, exchange -> {
            boolean known = "Bearer good".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().set("WWW-Authenticate", CHALLENGE);
            exchange.getResponseHeaders().set("Docker-Content-Digest", digest);
            exchange.getResponseHeaders().set("Content-Type", type);
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            if (isHead && known) {
                exchange.getResponseHeaders().set("Content-Length", String.valueOf(content.length));
            }
            exchange.sendResponseHeaders(known ? 200 : 401, isHead || !known ? -1 : content.length);
            if (!isHead && known) {
                exchange.getResponseBody().write(content);
            }
        });
    }

    private HttpResponse<String> ask(int port, String method, String path, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static long sent(String path) {
        return registry.requests().stream().filter(("GET " + path)::equals).count();
    }

    @Test
    void aBlobIsFetchedOnceAndGivenInPartsToo() throws Exception {
        String path = "/v2/team/app/blobs/" + digest(BLOB);
        for (int i = 0; i < 2; i++) {
            HttpResponse<String> whole = ask(own, "GET", path, "Authorization", "Bearer good");
            assertThat(whole.statusCode()).isEqualTo(200);
            assertThat(whole.body()).isEqualTo("the bytes of a layer");
            assertThat(whole.headers().firstValue("Docker-Content-Digest")).contains(digest(BLOB));
        }
        HttpResponse<String> rest = ask(own, "GET", path, "Authorization", "Bearer good", "Range", "bytes=4-8");
        assertThat(rest.statusCode()).isEqualTo(206);
        assertThat(rest.body()).isEqualTo("bytes");
        assertThat(rest.headers().firstValue("Content-Range")).contains("bytes 4-8/20");
        assertThat(ask(own, "GET", path, "Authorization", "Bearer good", "Range", "bytes=20-")
                        .statusCode())
                .isEqualTo(416);
        assertThat(sent(path)).isEqualTo(1);
    }

    @Test
    void aBlobThatHasNoRoomHereComesFromItsRegistry() throws Exception {
        byte[] large = "0123456789".repeat(500).getBytes(StandardCharsets.UTF_8);
        String path = "/v2/team/app/blobs/" + digest(large);
        give(path, large, "application/octet-stream");
        HttpResponse<String> whole = ask(own, "GET", path, "Authorization", "Bearer good");
        assertThat(whole.statusCode()).isEqualTo(200);
        assertThat(whole.body()).isEqualTo(new String(large, StandardCharsets.UTF_8));
        assertThat(ask(own, "GET", path).statusCode()).isEqualTo(401);
    }

    @Test
    void whatTheRegistryIsAskedBesideThePathReachesIt() throws Exception {
        registry.answer("/v2/team/app/tags/list", exchange -> {
            byte[] query = exchange.getRequestURI().getRawQuery().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, query.length);
            exchange.getResponseBody().write(query);
        });
        String name = "127.0.0.1%3A" + registry.uri("/").getPort();
        assertThat(ask(named, "GET", "/v2/team/app/tags/list?n=2&ns=" + name + "&last=a%2Fb")
                        .body())
                .isEqualTo("n=2&last=a%2Fb");
    }

    @Test
    void aManifestThatIsNotThereIsNotFound() throws Exception {
        assertThat(ask(own, "GET", "/v2/team/app/manifests/sha256-ab.sig").statusCode())
                .isEqualTo(404);
    }

    @Test
    void anUpstreamCacheThatKnowsABlobOnlyAfterAGetServesIt() throws Exception {
        byte[] blob = "not cached there yet".getBytes(StandardCharsets.UTF_8);
        String path = "/v2/team/app/blobs/" + digest(blob);
        for (int status : List.of(404, 500)) {
            registry.answer(path, exchange -> {
                boolean isHead = exchange.getRequestMethod().equals("HEAD");
                exchange.sendResponseHeaders(isHead ? status : 200, isHead ? -1 : blob.length);
                if (!isHead) {
                    exchange.getResponseBody().write(blob);
                }
            });
            assertThat(ask(own, "GET", path).body()).isEqualTo("not cached there yet");
        }
    }

    @Test
    void aChallengeFromTheTargetOfARedirectNeverReachesTheClient() throws Exception {
        String path = "/v2/team/moved/blobs/" + digest(BLOB);
        try (WebServer other = new WebServer()) {
            registry.answer(path, exchange -> {
                exchange.getResponseHeaders().set("Location", other.uri("/blob").toString());
                exchange.sendResponseHeaders(307, -1);
            });
            for (int status : List.of(401, 403, 429)) {
                other.answer("/blob", exchange -> {
                    exchange.getResponseHeaders().set("WWW-Authenticate", CHALLENGE);
                    exchange.getResponseHeaders().set("Retry-After", "60");
                    exchange.sendResponseHeaders(status, -1);
                });
                HttpResponse<String> response = ask(own, "GET", path);
                assertThat(response.statusCode()).isEqualTo(status == 401 ? 307 : status);
                assertThat(response.headers().firstValue("WWW-Authenticate")).isEmpty();
            }
        }
    }

    @Test
    void whoMayNotHaveABlobDoesNotGetItThoughItIsHere() throws Exception {
        byte[] blob = "a private layer".getBytes(StandardCharsets.UTF_8);
        String path = "/v2/team/app/blobs/" + digest(blob);
        give(path, blob, "application/octet-stream");
        assertThat(ask(own, "GET", path, "Authorization", "Bearer good").statusCode())
                .isEqualTo(200);
        HttpResponse<String> refused = ask(own, "GET", path);
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.headers().firstValue("WWW-Authenticate")).contains(CHALLENGE);
        assertThat(refused.body()).doesNotContain("layer");
    }

    @Test
    void aTagIsAskedForAtTheRegistryEachTimeAndItsManifestIsFetchedOnce() throws Exception {
        for (int i = 0; i < 2; i++) {
            HttpResponse<String> manifest = ask(
                    named,
                    "GET",
                    "/v2/team/app/manifests/latest?ns=127.0.0.1%3A"
                            + registry.uri("/").getPort(),
                    "Authorization",
                    "Bearer good");
            assertThat(manifest.statusCode()).isEqualTo(200);
            assertThat(manifest.body()).isEqualTo("{\"schemaVersion\":2}");
            assertThat(manifest.headers().firstValue("Content-Type")).contains(TYPE);
        }
        assertThat(sent("/v2/team/app/manifests/latest")).isZero();
        assertThat(sent("/v2/team/app/manifests/" + digest(MANIFEST))).isEqualTo(1);
    }

    @Test
    void theRegistrysChallengeReachesTheClient() throws Exception {
        HttpResponse<String> challenge = ask(own, "GET", "/v2/");
        assertThat(challenge.statusCode()).isEqualTo(401);
        assertThat(challenge.headers().firstValue("WWW-Authenticate")).contains(CHALLENGE);
    }

    @Test
    void whatIsNoneOfTheMirrorsBusinessIsRefused() throws Exception {
        assertThat(ask(named, "GET", "/v2/team/app/manifests/latest?ns=other.test")
                        .statusCode())
                .isEqualTo(404);
        assertThat(ask(named, "GET", "/v2/team/app/manifests/latest").statusCode())
                .isEqualTo(404);
        assertThat(ask(own, "POST", "/v2/team/app/blobs/uploads/").statusCode()).isEqualTo(405);
        assertThat(ask(own, "GET", "/v2/team/../app/blobs/x").statusCode()).isEqualTo(404);
    }

    @Test
    void aRefusedMethodNamesTheAllowedOnes() throws Exception {
        assertThat(ask(own, "DELETE", "/v2/team/app/manifests/latest").headers().firstValue("Allow"))
                .contains("GET, HEAD");
    }

    @Test
    void theNamespaceIsRepeatedWhereItSelectsTheRegistry() throws Exception {
        String name = registry.uri("").getAuthority();
        String path = "/v2/team/app/manifests/latest?ns=" + name;

        assertThat(ask(named, "HEAD", path).headers().firstValue("OCI-Namespace"))
                .contains(name);
        assertThat(ask(own, "HEAD", path).headers().firstValue("OCI-Namespace")).isEmpty();
        assertThat(ask(named, "HEAD", path + "%0d%0ax").headers().firstValue("OCI-Namespace"))
                .isEmpty();
    }
}
