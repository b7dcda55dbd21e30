package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.admin.TestAdminSettings;
import dev.banyan.server.admin.json.SendReport;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Content from outside the group, ordered through the admin API. */
class AdminFetchTest {
    private static AdminNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new AdminNode(TestAdminSettings.of(
                "127.0.0.1", 0, AdminNode.REQUEST_LIMIT, Duration.ofSeconds(1), AdminNode.STREAM_LIMIT));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void forget() {
        node.backend.calls.clear();
        node.backend.preload = () -> CompletableFuture.completedFuture(FakeBackend.SENT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'url': 'http://h/f'} -> {} members 0",
                "{'url': 'http://h/f', 'to': ['b', 'c']} -> {} to [b, c] members 0",
                "{'url': 'http://h/f', 'to': 5, 'headers': {'X-A': 'b'}} -> {X-A=b} members 5"
            })
    void preloadsToWhomeverTheOrderSays(String example) throws Exception {
        String[] parts = example.split(" -> ", -1);
        HttpResponse<String> answer = node.post("/v1/preload", parts[0].replace('\'', '"'));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
        assertThat(AdminNode.json(answer.body()).at("/sent/id").textValue()).isEqualTo(FakeBackend.ID);
        assertThat(node.backend.calls).containsExactly("preload http://h/f " + parts[1]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'url': 'ftp://h/f'}",
                "{'to': 5}",
                "{'url': 'http://h/f', 'to': 0}",
                "{'url': 'http://h/f', 'to': 1.5}",
                "{'url': 'http://h/f', 'to': []}",
                "{'url': 'http://h/f', 'to': 'b'}",
                "{'url': 'http://h/f', 'position': 1}"
            })
    void refusesWhatIsNoOrder(String order) throws Exception {
        HttpResponse<String> answer = node.post("/v1/preload", order.replace('\'', '"'));
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("; send {");
        assertThat(node.backend.calls).isEmpty();
    }

    @Test
    void saysWhyNothingCanBePreloaded() throws Exception {
        node.backend.preload = () -> CompletableFuture.failedFuture(new OverlayException("status 404"));
        HttpResponse<String> answer = node.post("/v1/preload", "{\"url\": \"http://h/f\"}");
        assertThat(answer.statusCode()).isEqualTo(409);
        assertThat(answer.body()).isEqualTo("{\"error\":\"status 404\"}");
    }

    @Test
    @Tag("long")
    void aFetchThatOutlastsTheIdleTimeoutGetsItsResponse() throws Exception {
        node.backend.fetch = () -> CompletableFuture.supplyAsync(
                () -> {
                    throw new OverlayException("status 404");
                },
                CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS));

        HttpResponse<String> answer = node.post("/v1/fetch", "{\"url\": \"http://h/f\"}");

        assertThat(answer.body()).isEqualTo("{\"error\":\"status 404\"}");
    }

    @Test
    @Tag("long")
    void theConnectionStaysOpenUntilThePreloadingBegins() throws Exception {
        CompletableFuture<SendReport> begun = new CompletableFuture<>();
        node.backend.preload = () -> begun;
        HttpRequest request = node.request("/v1/preload")
                .header("Authorization", "Bearer " + node.token.secret())
                .POST(HttpRequest.BodyPublishers.ofString("{\"url\": \"http://h/f\"}"))
                .build();
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            Iterator<String> line = lines.iterator();
            // Longer than an idle connection lasts.
            for (int i = 0; i < 7; i++) {
                assertThat(line.next()).isEmpty();
            }
            begun.complete(FakeBackend.SENT);
            String last = line.next();
            while (last.isEmpty()) {
                last = line.next();
            }
            assertThat(AdminNode.json(last).at("/sent/id").textValue()).isEqualTo(FakeBackend.ID);
        }
    }
}
