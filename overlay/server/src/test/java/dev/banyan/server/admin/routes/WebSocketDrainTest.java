package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class WebSocketDrainTest {
    private static final int MESSAGES = 1000;

    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "hear-out");

    private final Materializer materializer = Materializer.matFromSystem(SYSTEM);

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    @Test
    void readsToTheEndWhatNobodyWantsAnyMore() throws Exception {
        AtomicInteger read = new AtomicInteger();
        Message first = Source.range(1, MESSAGES)
                .map(number -> {
                    read.incrementAndGet();
                    return (Message) TextMessage.create("message " + number);
                })
                .via(new WebSocketDrain(materializer, SOON))
                .runWith(Sink.head(), materializer)
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS);

        assertThat(first.asTextMessage().getStrictText()).isEqualTo("message 1");
        await().until(() -> read.get() == MESSAGES);
    }
}
