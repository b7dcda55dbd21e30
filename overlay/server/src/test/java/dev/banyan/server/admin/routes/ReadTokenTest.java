package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The token of the operator's that opens what only reads. */
class ReadTokenTest {
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";

    @TempDir
    Path directory;

    private AdminSettings settings(Path file) {
        return AdminSettings.from(Section.at(
                ConfigFactory.parseMap(Map.of("banyan.admin.read-token-file", file.toString()))
                        .withFallback(ConfigFactory.defaultReference())
                        .resolve(),
                "banyan.admin"));
    }

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("scrape.token"), content);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void readsAFileThatWindowsHasSaved(Charset charset) throws Exception {
        Path file = Files.write(directory.resolve("scrape.token"), ("\uFEFF" + TOKEN + "\r\n").getBytes(charset));

        try (AdminNode node = new AdminNode(settings(file))) {
            assertThat(read(node, node.request("/metrics")).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void opensReportsAndMetricsAndNothingElse() throws Exception {
        try (AdminNode node = new AdminNode(settings(file(TOKEN + "\n")))) {
            for (String path : new String[] {
                "/metrics",
                "/v1/status",
                "/v1/tree",
                "/v1/journal",
                "/v1/limits",
                "/v1/transfers",
                "/v1/transfers/" + FakeBackend.ID,
                "/v1/transfers/" + FakeBackend.ID + "/members"
            }) {
                assertThat(read(node, node.request(path)).statusCode()).as(path).isEqualTo(200);
            }
            node.backend.calls.clear();
            for (String path : new String[] {"/v1/leave", "/v1/send", "/v1/transfers/" + FakeBackend.ID + "/cancel"}) {
                HttpResponse<String> refused =
                        read(node, node.request(path).POST(HttpRequest.BodyPublishers.ofString("{}")));
                assertThat(refused.statusCode()).as(path).isEqualTo(403);
                assertThat(refused.body()).contains("banyan.admin.read-token-file", "/metrics", "admin.token");
            }
            assertThat(read(node, node.request("/v1/topics/news/messages")).statusCode())
                    .isEqualTo(403);
            assertThat(read(
                                    node,
                                    node.request("/v1/limits")
                                            .POST(HttpRequest.BodyPublishers.ofString("{\"up\":\"1mbit\"}")))
                            .statusCode())
                    .isBetween(403, 405);
            assertThat(node.backend.calls).isEmpty();
            assertThat(node.get("/v1/status").statusCode())
                    .as("the node's own token")
                    .isEqualTo(200);
        }
    }

    private static HttpResponse<String> read(AdminNode node, HttpRequest.Builder request) throws Exception {
        return node.send(request.header("Authorization", "Bearer " + TOKEN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "short", "two words of some length", "0123456789abcdef\n0123456789abcdef\n"})
    void aFileWithoutAUsableTokenIsRefusedAtTheStart(String content) throws IOException {
        Path file = file(content);

        assertThatThrownBy(() -> settings(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("banyan.admin.read-token-file", file.toString(), "openssl rand -hex 32");
    }

    @Test
    void aFileThatIsNotThereIsNamed() {
        Path file = directory.resolve("none");

        assertThatThrownBy(() -> settings(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("banyan.admin.read-token-file", file + " does not exist");
    }

    @Test
    void aTokenIsNotToldByTheSettings() throws IOException {
        assertThat(settings(file(TOKEN)).toString()).doesNotContain(TOKEN);
    }
}
