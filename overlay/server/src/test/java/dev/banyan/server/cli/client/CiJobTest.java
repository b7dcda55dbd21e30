package dev.banyan.server.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CiJobTest {
    private static String idToken(Map<String, String> environment) throws IOException {
        return new CiJob(environment).idToken("ci", note -> {});
    }

    @Test
    void theJobOfEachProviderIsRecognised() {
        assertThat(new CiJob(Map.of("GITHUB_RUN_ID", "7", "GITHUB_REPOSITORY", "acme/shop")).urlOrId())
                .contains("https://github.com/acme/shop/actions/runs/7");
        assertThat(new CiJob(Map.of("CI_JOB_URL", "https://gitlab.test/j/1")).urlOrId())
                .contains("https://gitlab.test/j/1");
        assertThat(new CiJob(Map.of("BUILD_URL", "https://jenkins.test/2/")).urlOrId())
                .contains("https://jenkins.test/2/");
        assertThat(new CiJob(Map.of("BANYAN_JOB", "")).urlOrId()).isEmpty();
    }

    @Test
    void aStatedJobWinsAndFitsIntoAHeader() {
        assertThat(new CiJob(Map.of("BANYAN_JOB", "nächtlich\n2", "BUILD_URL", "other")).urlOrId())
                .contains("n%C3%A4chtlich%0A2");
    }

    @Test
    void theIdTokenComesFromItsVariable() throws IOException {
        assertThat(idToken(Map.of("BANYAN_ID_TOKEN", "a.b.c\n"))).isEqualTo("a.b.c");
        assertThatThrownBy(() -> idToken(Map.of())).hasMessageContainingAll("id-token: write", "BANYAN_ID_TOKEN");
    }

    @Test
    void gitHubIsAskedForTheAudience() throws IOException {
        HttpServer github = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        github.createContext("/", exchange -> {
            byte[] body = ("{\"value\":\"" + exchange.getRequestURI() + " "
                            + exchange.getRequestHeaders().getFirst("Authorization") + "\"}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        github.start();
        try {
            assertThat(idToken(Map.of(
                            "ACTIONS_ID_TOKEN_REQUEST_URL",
                            "http://127.0.0.1:" + github.getAddress().getPort() + "/token?v=2",
                            "ACTIONS_ID_TOKEN_REQUEST_TOKEN",
                            "secret")))
                    .isEqualTo("/token?v=2&audience=banyan Bearer secret");
        } finally {
            github.stop(0);
        }
    }
}
