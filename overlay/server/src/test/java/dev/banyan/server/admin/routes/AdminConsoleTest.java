package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.TestAdminSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's page, and who gets what by its cookie. */
@Tag("long")
class AdminConsoleTest {
    private static final String READ_TOKEN = "0123456789abcdef0123456789abcdef";
    private static AdminNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode(TestAdminSettings.of(
                "127.0.0.1",
                0,
                AdminNode.REQUEST_LIMIT,
                AdminNode.TIMEOUT,
                AdminNode.STREAM_LIMIT,
                Optional.of(AdminToken.of(READ_TOKEN))));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void forget() {
        node.backend.calls.clear();
    }

    private static String code(JsonNode made) {
        assertThat(made.get("path").textValue()).startsWith("/console#");
        return made.get("path").textValue().substring("/console#".length());
    }

    private static String newCode(String body) throws IOException, InterruptedException {
        return code(AdminNode.json(node.post("/v1/console", body).body()));
    }

    private static HttpResponse<String> open(String code) throws IOException, InterruptedException {
        return node.send(node.request("/console/session").POST(BodyPublishers.ofString("{\"code\":\"" + code + "\"}")));
    }

    /** @param cookie as the browser sends it back */
    private record Session(String cookie, String key) {}

    private static Session session(String code) throws IOException, InterruptedException {
        HttpResponse<String> opened = open(code);
        assertThat(opened.statusCode()).as(opened.body()).isEqualTo(200);
        String set = opened.headers().firstValue("set-cookie").orElseThrow();
        assertThat(set).contains("; HttpOnly", "; SameSite=Strict", "; Path=/", "; Max-Age=43200");
        return new Session(
                set.substring(0, set.indexOf(';')),
                AdminNode.json(opened.body()).get("key").textValue());
    }

    private static HttpRequest.Builder ofPage(String path, Session session) {
        return node.request(path).header("Cookie", session.cookie()).header("Banyan-Console", session.key());
    }

    private static int status(HttpRequest.Builder request) throws IOException, InterruptedException {
        return node.send(request).statusCode();
    }

    @Test
    void aCodeOpensASessionThatDoesWhatTheTokenDoes() throws Exception {
        Session session = session(newCode("{}"));

        HttpResponse<String> tree = node.send(ofPage("/v1/tree", session));
        assertThat(tree.body()).isEqualTo(node.get("/v1/tree").body());
        assertThat(status(ofPage("/v1/limits", session).POST(BodyPublishers.ofString("{\"up\":\"1mbit\"}"))))
                .isEqualTo(200);
        assertThat(node.backend.calls).contains("limits");
    }

    @Test
    void aCodeIsOfUseOnceAndAGuessedOneNever() throws Exception {
        String code = newCode("{}");
        assertThat(open(code.replace(code.charAt(0), code.charAt(0) == '0' ? '1' : '0'))
                        .statusCode())
                .isEqualTo(401);
        session(code);

        HttpResponse<String> again = open(code);

        assertThat(again.statusCode()).isEqualTo(401);
        assertThat(again.headers().firstValue("set-cookie")).isEmpty();
        assertThat(again.body()).contains("banyan console");
    }

    @Test
    void aReadingSessionChangesNothing() throws Exception {
        HttpResponse<String> made = node.send(node.request("/v1/console")
                .header("Authorization", "Bearer " + READ_TOKEN)
                .POST(BodyPublishers.ofString("{}")));
        for (String code : new String[] {code(AdminNode.json(made.body())), newCode("{\"readOnly\":true}")}) {
            Session session = session(code);
            assertThat(node.send(ofPage("/console/session", session)).body()).isEqualTo("{\"readOnly\":true}");
            assertThat(status(ofPage("/v1/status", session))).isEqualTo(200);
            assertThat(status(ofPage("/v1/leave", session).POST(BodyPublishers.noBody())))
                    .isEqualTo(403);
            assertThat(status(ofPage("/v1/console", session).POST(BodyPublishers.noBody())))
                    .as("a session makes no sessions")
                    .isEqualTo(403);
        }
        assertThat(node.backend.calls).doesNotContain("leave");
    }

    @Test
    void theCookieAloneIsNotEnough() throws Exception {
        Session session = session(newCode("{}"));

        // As an image or a form of another page on this machine would ask: all ports of a host are one site.
        assertThat(status(node.request("/v1/status").header("Cookie", session.cookie())))
                .isEqualTo(401);
        assertThat(status(node.request("/v1/leave")
                        .header("Cookie", session.cookie())
                        .POST(BodyPublishers.noBody())))
                .isEqualTo(401);
        assertThat(node.backend.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:1", "http://localhost", "https://evil.example", "null"})
    void anotherSitesPageGetsNothing(String origin) throws Exception {
        Session session = session(newCode("{}"));

        assertThat(status(ofPage("/v1/leave", session).header("Origin", origin).POST(BodyPublishers.noBody())))
                .isEqualTo(401);
        assertThat(node.backend.calls).isEmpty();
    }

    /** The browser sends the cookie to every server on this machine, and a server can write any header. */
    @Test
    void aServerOnAnotherPortGetsNothingWithTheCookieThatItWasSent() throws Exception {
        Session session = session(newCode("{}"));
        String own = "http://127.0.0.1:" + node.server.address().getPort();

        for (String key : List.of("1", session(newCode("{\"readOnly\":true}")).key())) {
            assertThat(status(ofPage("/v1/leave", new Session(session.cookie(), key))
                            .header("Origin", own)
                            .POST(BodyPublishers.noBody())))
                    .isEqualTo(401);
        }
        assertThat(status(node.request("/v1/status")
                        .header("Cookie", session.cookie())
                        .header("Origin", own)))
                .isEqualTo(401);
        assertThat(node.backend.calls).isEmpty();
    }

    @Test
    void aWebSocketShowsTheKeyAsASubprotocol() throws Exception {
        Session session = session(newCode("{}"));
        String host = "127.0.0.1:" + node.server.address().getPort();

        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .header("Cookie", session.cookie())
                .header("Origin", "http://" + host)
                .subprotocols("banyan-console", session.key())
                .buildAsync(URI.create("ws://" + host + "/v1/send?name=f"), new WebSocket.Listener() {})
                .join();

        assertThat(socket.getSubprotocol()).isEqualTo("banyan-console");
        socket.sendText("{\"end\":true}", true).join();
        await().until(() -> node.backend.calls.contains("send  as f at 0"));
        socket.abort();
    }

    @Test
    void aSessionThatWasEndedAndOneOfAnotherNodeGetNothing() throws Exception {
        Session session = session(newCode("{}"));
        assertThat(status(ofPage("/console/session/end", session).POST(BodyPublishers.noBody())))
                .isEqualTo(200);
        assertThat(status(ofPage("/v1/status", session))).isEqualTo(401);
        assertThat(status(ofPage("/v1/status", new Session("banyan-00000000=" + "0".repeat(64), session.key()))))
                .isEqualTo(401);
    }

    /** A browser sends what every server of this machine has ever set. */
    @Test
    void oddCookiesOfOthersDoNotMatter() throws Exception {
        Session session = session(newCode("{}"));

        assertThat(status(ofPage(
                        "/v1/status",
                        new Session("theme={\"a b\":[1]}; " + session.cookie() + "; é=ü", session.key()))))
                .isEqualTo(200);
    }

    @Test
    void aForeignHostGetsNotEvenThePage() throws IOException {
        assertThat(node.raw("GET /console HTTP/1.1", "Host: evil.example", "Connection: close"))
                .startsWith("HTTP/1.1 403");
    }

    @ParameterizedTest
    @CsvSource({
        "/console, text/html",
        "/console/console.css, text/css",
        "/console/console.js, application/javascript",
        "/console/icon.svg, image/svg+xml",
        "/console/d3-hierarchy.min.js, application/javascript",
        "/console/uPlot.esm.js, application/javascript",
        "/console/uPlot.min.css, text/css"
    })
    void thePageMayLoadOnlyWhatTheNodeHas(String path, String type) throws Exception {
        HttpResponse<String> file = node.send(node.request(path));

        assertThat(file.statusCode()).isEqualTo(200);
        assertThat(file.headers().firstValue("content-type"))
                .hasValueSatisfying(t -> assertThat(t).startsWith(type));
        assertThat(file.headers().firstValue("content-security-policy"))
                .hasValueSatisfying(policy -> assertThat(policy)
                        .startsWith("default-src 'none'; script-src 'self'; style-src 'self';")
                        .doesNotContain("unsafe"));
        assertThat(file.headers().firstValue("x-content-type-options")).contains("nosniff");
    }

    @Test
    void everyScriptThatThePageNamesIsThere() throws Exception {
        String[] names = {
            "chart",
            "console",
            "dom",
            "format",
            "group",
            "layout",
            "node",
            "place",
            "reports",
            "send",
            "transfers",
            "tree",
            "words"
        };
        for (String name : names) {
            HttpResponse<String> script = node.send(node.request("/console/" + name + ".js"));
            assertThat(script.statusCode()).as(name).isEqualTo(200);
            for (String line : script.body().lines().toList()) {
                if (line.startsWith("import ")) {
                    String from = line.substring(line.indexOf("\"./") + 3, line.lastIndexOf('"'));
                    assertThat(status(node.request("/console/" + from)))
                            .as(line)
                            .isEqualTo(200);
                }
            }
        }
        assertThat(status(node.request("/console/..%2Fconsole.js"))).isEqualTo(401);
    }

    @Test
    void aWrongBodyIsRefusedWithItsForm() throws Exception {
        assertThat(node.post("/v1/console", "{\"readOnly\":1}").body()).contains("must be true or false");
        HttpResponse<String> noCode = node.send(node.request("/console/session").POST(BodyPublishers.ofString("{}")));
        assertThat(noCode.statusCode()).isEqualTo(400);
        assertThat(noCode.body()).contains("no field 'code'");
    }
}
