package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.admin.AdminSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuestionRoutesTest {
    private static final AdminSettings SETTINGS = new AdminSettings("127.0.0.1", 0, 1024, Duration.ofSeconds(10), 1);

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
        HttpResponse response = routes.questions("load")
                .handler(system)
                .apply(HttpRequest.GET("/"))
                .toCompletableFuture()
                .join();

        response.entity().getDataBytes().runWith(Sink.cancelled(), system);

        awaitAnotherResponder();
    }

    @Test
    void aResponderWhoseResponseIsNeverSentCanBeReplaced() {
        routes.questions("load");

        system.terminate();

        awaitAnotherResponder();
    }

    private void awaitAnotherResponder() {
        await().untilAsserted(() -> assertThatNoException()
                .isThrownBy(() -> backend.questions("load").answerLater(CompletableFuture::completedFuture)));
    }
}
