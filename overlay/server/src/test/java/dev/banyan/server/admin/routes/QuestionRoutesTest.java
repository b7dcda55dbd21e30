package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Questions;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.TestAdminSettings;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class QuestionRoutesTest {
    private static final AdminSettings SETTINGS = TestAdminSettings.of("127.0.0.1", 0, 1024, Duration.ofSeconds(10), 1);

    private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "questions");
    private final FakeBackend backend = new FakeBackend();
    private final QuestionRoutes routes =
            new QuestionRoutes(system, SETTINGS, backend, new OpenStreams(system, SETTINGS));

    @AfterEach
    void stop() {
        system.terminate();
    }

    @Test
    void aResponderThatDisconnectsCanBeReplaced() throws Exception {
        HttpResponse response = routes.registerResponder("load", new QueryParameters(Map.of()))
                .handler(system)
                .apply(HttpRequest.GET("/"))
                .toCompletableFuture()
                .join();

        response.entity().getDataBytes().runWith(Sink.cancelled(), system);

        awaitAnotherResponder();
    }

    @Test
    void aResponderWhoseResponseIsNeverSentCanBeReplaced() {
        routes.registerResponder("load", new QueryParameters(Map.of()));

        system.terminate();

        awaitAnotherResponder();
    }

    @Test
    void aListOfAskersIsNeverIgnored() {
        Map.of("ops-*,ci", "needs certificates", "", "invalid permitted asker", ",", "invalid permitted asker")
                .forEach((from, error) -> assertThatThrownBy(() ->
                                routes.registerResponder("load", new QueryParameters(Map.of("from", List.of(from)))))
                        .hasMessageContaining(error));
    }

    private void awaitAnotherResponder() {
        await().untilAsserted(() -> assertThatNoException()
                .isThrownBy(() -> backend.questions("load").answerLater(CompletableFuture::completedFuture)));
    }

    private static CompletableFuture<?> ask(Questions<byte[], byte[]> topic) {
        return topic.query(new byte[] {'?'}, Duration.ofHours(1), List.of()).toCompletableFuture();
    }

    @Test
    void aResponderThatHasSkippedManyQueriesReceivesNewOnes() throws Exception {
        AdminSettings settings = TestAdminSettings.of(
                "127.0.0.1", 0, AdminNode.REQUEST_LIMIT, Duration.ofSeconds(10), AdminNode.STREAM_LIMIT);
        try (AdminNode node = new AdminNode(settings);
                Stream<String> lines = node.open("/v1/questions/load").body()) {
            Iterator<String> queries = lines.filter(line -> !line.isBlank()).iterator();
            Questions<byte[], byte[]> topic = node.backend.questions("load");
            List<CompletableFuture<?>> skipped = Stream.<CompletableFuture<?>>generate(() -> ask(topic))
                    .limit(100)
                    .toList();
            skipped.forEach(query -> queries.next());

            await().until(() -> !ask(topic).isDone() && skipped.get(0).isDone());

            String id = AdminNode.json(queries.next()).path("id").asText();
            String answer = "{\"id\": \"" + id + "\", \"answer\": \"1\"}";
            assertThat(node.post("/v1/answers", answer).statusCode()).isEqualTo(200);
        }
    }
}
