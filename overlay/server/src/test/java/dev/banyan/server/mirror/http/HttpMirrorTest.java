package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.MirroredOrigin;
import dev.banyan.server.mirror.setup.ClientSetup;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpMirrorTest extends HttpMirrorFixture {
    private static MirrorSettings settings(String more) {
        return MirrorSettings.from(Section.at(
                ConfigFactory.parseString("mirror { port = 0, registries = [], ports {}\n" + more + "}"), "mirror"));
    }

    @Test
    void downloadsAFileOnceAndSeesItsChangeImmediately() throws Exception {
        origin.file("/repo/index", bytes(LARGE), TAG);
        assertThat(send("GET", "/index").body()).isEqualTo(LARGE);
        assertThat(send("GET", "/index").body()).isEqualTo(LARGE);
        assertThat(origin.requests()).containsOnlyOnce("GET /repo/index");
        assertThat(send("GET", "/index", "If-None-Match", TAG).statusCode()).isEqualTo(304);

        String changed = LARGE.replace('0', 'x');
        origin.file("/repo/index", bytes(changed), "\"2\"");
        HttpResponse<String> response = send("GET", "/index", "If-None-Match", TAG);
        assertThat(response.body()).isEqualTo(changed);
        assertThat(response.headers().firstValue("ETag")).contains("\"2\"");
    }

    @Test
    void resumesOnlyTheSameVersion() throws Exception {
        origin.file("/repo/resumed", bytes(LARGE), TAG);
        assertThat(send("GET", "/resumed", "Range", "bytes=5-", "If-Range", "\"0\"")
                        .body())
                .isEqualTo(LARGE);

        HttpResponse<String> rest = send("GET", "/resumed", "Range", "bytes=99995-", "If-Range", TAG);
        assertThat(rest.body()).isEqualTo("56789");
        assertThat(rest.headers().firstValue("Content-Range")).contains("bytes 99995-99999/100000");
        assertThat(send("GET", "/resumed", "Range", "bytes=100000-").statusCode())
                .isEqualTo(416);
    }

    @Test
    void relaysAShortRangeWithoutDownloadingTheFile() throws Exception {
        origin.file("/repo/part", bytes(LARGE), TAG);

        assertThat(send("GET", "/part", "Range", "bytes=2-4").body()).isEqualTo("234");
        assertThat(origin.requests()).filteredOn(line -> line.endsWith("/part")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "small"})
    void relaysSmallFiles(String content) throws Exception {
        origin.file("/repo/small", bytes(content), TAG);

        HttpResponse<String> response = send("GET", "/small");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo(content);
    }

    @Test
    void doesNotCachePrivateResponses() throws Exception {
        origin.answer("/repo/private", exchange -> {
            exchange.getResponseHeaders().set("Cache-Control", "private");
            origin.send(exchange, bytes(LARGE), TAG);
        });

        assertThat(send("GET", "/private").body())
                .isEqualTo(send("GET", "/private").body())
                .isEqualTo(LARGE);
        assertThat(origin.requests()).filteredOn("GET /repo/private"::equals).hasSize(2);
    }

    @Test
    void resolvesAGatedRedirectAndStillRequiresTheTokenOnceCached() throws Exception {
        try (WebServer cdn = new WebServer()) {
            cdn.answer("/blob", exchange -> {
                if (exchange.getRequestMethod().equals("HEAD")
                        || exchange.getRequestHeaders().containsKey("Authorization")) {
                    exchange.sendResponseHeaders(403, -1);
                } else {
                    cdn.send(exchange, bytes(LARGE), TAG);
                }
            });
            origin.answer("/repo/gated", exchange -> {
                exchange.getResponseHeaders().set("Location", cdn.uri("/blob").toString());
                exchange.getResponseHeaders().set("X-Repo-Commit", "abc");
                exchange.getResponseHeaders().set("X-Xet-Hash", "def");
                exchange.sendResponseHeaders(exchange.getRequestHeaders().containsKey("Authorization") ? 302 : 401, -1);
            });

            assertThat(send("HEAD", "/gated", "Authorization", "Bearer good")
                            .headers()
                            .map())
                    .containsEntry("x-repo-commit", List.of("abc"))
                    .containsEntry("content-length", List.of("100000"))
                    .doesNotContainKeys("x-xet-hash", "location");
            HttpResponse<String> response = send("GET", "/gated", "Authorization", "Bearer good");
            assertThat(response.body()).isEqualTo(LARGE);
            assertThat(response.headers().firstValue(MirroredHeaders.SOURCE)).isPresent();
            assertThat(send("GET", "/gated").statusCode()).isEqualTo(401);
        }
    }

    @Test
    void keepsAHubClientOnTheMirror() throws Exception {
        String path = "/api/models/a/b/tree/main";
        origin.answer("/repo" + path, exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.getResponseHeaders().set("Link", "<" + origin.uri("/repo" + path) + "?cursor=2>; rel=\"next\"");
            origin.send(exchange, bytes("[{\"path\":\"f\",\"xetHash\":\"def\"}]"), TAG);
        });

        HttpResponse<String> response = send("GET", path);
        assertThat(response.body()).isEqualTo("[{\"path\":\"f\"}]");
        assertThat(response.headers().firstValue("Link")).contains("<" + response.uri() + "?cursor=2>; rel=\"next\"");
    }

    @ParameterizedTest
    @ValueSource(ints = {304, 401, 404, 429})
    void doesNotRepeatARequestWithAFinalAnswer(int status) throws Exception {
        origin.answer("/repo/" + status, exchange -> exchange.sendResponseHeaders(status, -1));

        assertThat(send("GET", "/" + status).statusCode()).isEqualTo(status);
        assertThat(origin.requests())
                .filteredOn(line -> line.endsWith("/" + status))
                .hasSize(1);
    }

    @Test
    void answersMorePipelinedRequestsThanAptSends() throws IOException {
        origin.file("/repo/package", bytes("content\n"), TAG);
        String request = "GET /package HTTP/1.1\r\nHost: localhost\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream()
                    .write(bytes((request + "\r\n").repeat(11) + request + "Connection: close\r\n\r\n"));

            String responses = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(responses.lines().filter("content"::equals)).hasSize(12);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/docs/api/models/v1/tree/a.json", "/api/models/v1/tree/a.json"})
    void doesNotRewriteOtherJson(String path) throws Exception {
        origin.answer("/repo" + path, exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            origin.send(exchange, bytes("[ 1.10 ]"), TAG);
        });

        assertThat(send("GET", path).body()).isEqualTo("[ 1.10 ]");
    }

    @Test
    void abortsATruncatedResponse() {
        origin.answer("/repo/truncated", exchange -> {
            exchange.sendResponseHeaders(200, 1000);
            exchange.getResponseBody().write(new byte[10]);
            exchange.getResponseBody().flush();
            throw new IOException("closes the connection");
        });

        assertThatThrownBy(() -> send("GET", "/truncated")).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/./Packages", "/refs%2Fpr%2F1", "/g%2b%2b_1%3a2~b+c.deb", "/a..b/...", "/f?a=../%26", "//a/b"})
    void preservesTheRequestTarget(String target) {
        assertThat(MirroredOrigin.parse("http://origin.test/repo/")
                        .resolve(URI.create(target))
                        .orElseThrow())
                .hasToString("http://origin.test/repo" + target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/..", "/../x", "/%2e%2E/x", "/a%2f..%2f..%2fx", "/..;/x", "/..%5cx", "/%252e%252e/x"})
    void rejectsPathsThatLeaveTheBase(String target) throws IOException {
        assertThat(raw(target, "localhost")).startsWith("HTTP/1.1 400");
    }

    @Test
    void isNotAProxy() throws Exception {
        assertThat(raw(origin.uri("/outside").toString(), "localhost")).startsWith("HTTP/1.1 400");
        assertThat(raw("/outside", "rebound.test")).startsWith("HTTP/1.1 403");
        assertThat(send("PUT", "/outside").statusCode()).isEqualTo(405);
        assertThat(send("GET", "/outside", "User-Agent", "banyan").statusCode()).isEqualTo(508);
        assertThat(origin.requests()).noneMatch(line -> line.endsWith("/outside"));
    }

    @Test
    void theSettingIsOptionalAndValidated() {
        assertThat(settings("").http()).isEmpty();
        assertThatThrownBy(() -> settings("http.5010 = \"https://me:secret@origin.test\""))
                .hasMessageContaining("no login")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> settings("http.5010 = \"https://origin.test\", ports.5010 = registry.test"))
                .hasMessageContaining("port 5010 already serves");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HUGGINGFACE", "APT", "MAVEN", "CURL", "PIP", "NPM"})
    void theSetupNamesOriginAndMirror(ClientSetup.Client client) {
        List<String> lines = ClientSetup.generate(
                client, settings("http.5010 = \"https://origin.test\""), Optional.empty(), Path.of("etc"));

        assertThat(String.join("\n", lines)).contains("https://origin.test", "http://127.0.0.1:5010");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://upstream.test", "/repo"})
    void keepsTheNextPageOnTheMirror(String prefix) throws Exception {
        origin.answer("/repo/pages", exchange -> {
            exchange.getResponseHeaders().set("Link", "<" + prefix + "/pages?cursor=2>; rel=\"next\"");
            origin.send(exchange, bytes("[]"), TAG);
        });
        HttpResponse<String> response = send("GET", "/pages");
        assertThat(response.headers().firstValue("Link")).contains("<" + response.uri() + "?cursor=2>; rel=\"next\"");
    }

    @Test
    void keepsTheMetadataOfAHubThatTheOriginRedirectsTo() throws Exception {
        try (WebServer hub = new WebServer().file("/cached", bytes(LARGE), TAG)) {
            hub.answer("/model", exchange -> {
                exchange.getResponseHeaders().set("X-Repo-Commit", "abc");
                exchange.getResponseHeaders().set("Location", "/cached?etag=1");
                exchange.sendResponseHeaders(307, -1);
            });
            origin.answer("/repo/alias", exchange -> {
                exchange.getResponseHeaders().set("Location", hub.uri("/model").toString());
                exchange.sendResponseHeaders(308, -1);
            });
            assertThat(send("HEAD", "/alias").headers().map())
                    .containsEntry("x-repo-commit", List.of("abc"))
                    .containsEntry("content-length", List.of("100000"));
        }
    }

    @Test
    void validatesOnceAndNeverCachesACompressedVariant() throws Exception {
        origin.answer("/repo/text", exchange -> {
            boolean isPlain = "identity".equals(exchange.getRequestHeaders().getFirst("Accept-Encoding"));
            origin.send(exchange, bytes(isPlain ? LARGE : "compressed"), TAG);
        });
        assertThat(send("GET", "/text", "Accept-Encoding", "gzip").body()).isEqualTo(LARGE);
        assertThat(origin.requests())
                .filteredOn(line -> line.endsWith("/text"))
                .containsExactly("PROBE /repo/text", "GET /repo/text");
    }
}
