package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.admin.json.SendReport;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories and their versions over the admin API. */
@Tag("long")
class AdminDirectoriesTest {
    private static AdminNode node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void forget() {
        node.backend.calls.clear();
        node.backend.send = () -> FakeBackend.SENT;
    }

    @Test
    void aDirectoryIsSentAsTheOrderSays() throws Exception {
        HttpResponse<String> answer = node.post("/v1/send", """
                {"file": "%s", "exclude": ["*.log"], "include": ["a.log"], "owners": true, "keepVersions": 3}""".formatted(directory));

        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
        assertThat(AdminNode.json(answer.body()).get("id").textValue()).isEqualTo(FakeBackend.ID);
        assertThat(node.backend.calls)
                .containsExactly("send " + directory
                        + " DirectoryOptions[exclude=[*.log], include=[a.log], withOwners=true, keepVersions=3]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'exclude': 'x'",
                "'include': [1]",
                "'owners': 1",
                "'keepVersions': -1",
                "'keepVersions': 101",
                "'keepVersions': '1'"
            })
    void refusesWhatIsNoOrder(String field) throws Exception {
        HttpResponse<String> answer = node.post("/v1/send", ("{'file': '/srv/app', " + field + "}").replace('\'', '"'));

        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
        assertThat(node.backend.calls).isEmpty();
    }

    /** A million names take longer to read than an idle connection lasts. */
    @Test
    void theConnectionStaysOpenUntilAllNamesAreReadAndThenSaysWhatIsWrong() throws Exception {
        CompletableFuture<SendReport> begun = new CompletableFuture<>();
        node.backend.send = begun::join;
        HttpRequest request = node.request("/v1/send")
                .header("Authorization", "Bearer " + node.token.secret())
                .POST(HttpRequest.BodyPublishers.ofString("{\"file\": \"" + directory + "\"}"))
                .build();
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            Iterator<String> line = lines.iterator();
            assertThat(line.next()).isEmpty();
            begun.completeExceptionally(new OverlayException("it changed"));
            String last = line.next();
            while (last.isEmpty()) {
                last = line.next();
            }
            assertThat(last).isEqualTo("{\"error\":\"it changed\"}");
        }
    }

    @Test
    void tellsTheVersionsAtAllMembers() throws Exception {
        HttpResponse<String> answer = node.get("/v1/releases?name=my%20app");

        assertThat(answer.body())
                .startsWith("{\"versions\":[{\"member\":\"node-2\",\"name\":\"app\",")
                .endsWith("\"silent\":[\"node-3\"],\"members\":[\"node-2\"]}");
        assertThat(node.backend.calls).containsExactly("releases of my app");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            delimiter = '|',
            value = {
                "{} | rollback my app",
                "{'version': '3f2a'} | rollback my app to 3f2a",
                "{'to': ['role=web']} | rollback my app to [role=web]"
            })
    void hasMembersGoBack(String order, String call) throws Exception {
        HttpResponse<String> answer = node.post("/v1/releases/my%20app/rollback", order.replace('\'', '"'));

        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
        assertThat(node.backend.calls).containsExactly(call);
    }
}
