package dev.banyan.overlay.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.base.text.CapturedLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How a publisher is closed, and what closing reports. */
class PublisherHandleTest extends SmallBufferTopic {
    @RegisterExtension
    final CapturedLog log = new CapturedLog(LivePublisher.class);

    @RegisterExtension
    final CapturedLog leaks = new CapturedLog(UnusedPublishers.class);

    @Test
    void aRefusedMessageIsLoggedOnceAndFailsTheClose() {
        Publisher<String> publisher = topic.publisher();
        values.forEach(publisher::publish);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(publisher::close);

        pumpUntil(closed::isDone);

        assertThat(log.warnings()).singleElement().asString().contains("topic news", "is full");
        assertThatThrownBy(closed::join)
                .cause()
                .hasMessageContaining("refused at least one message")
                .isInstanceOfSatisfying(
                        OverlayException.class, e -> assertThat(e.reason()).isEqualTo(Reason.BUFFER_FULL));
    }

    @Test
    void aMessageThatTryPublishDeclinesDoesNotFailTheClose() {
        Publisher<String> publisher = topic.publisher();
        assertThat(values).anyMatch(value -> !publisher.tryPublish(value));
        CompletableFuture<?> closed = publisher.closeAsync().toCompletableFuture();

        pumpUntil(closed::isDone);

        assertThat(closed).isCompleted();
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void closeWaitsForTheMessages() {
        CompletableFuture<Long> unwrittenBytes = CompletableFuture.supplyAsync(() -> {
            try (Publisher<String> publisher = topic.publisher()) {
                publisher.publish("one");
            }
            return streams.outgoing.getFirst().waitingBytes();
        });

        pumpUntil(unwrittenBytes::isDone);

        assertThat(unwrittenBytes.join()).isZero();
    }

    @Test
    void closeInAnActionOfAStageDoesNotWaitForLaterStages() {
        Publisher<String> publisher = topic.publisher();
        CompletableFuture<Void> closed = publisher
                .publish("first")
                .thenRun(() -> {
                    publisher.publish("last");
                    publisher.close();
                })
                .toCompletableFuture();

        pumpUntil(closed::isDone);

        assertThat(closed).isCompleted();
        assertThat(streams.outgoing.getFirst().closed).isTrue();
    }

    @Test
    @Tag("long")
    void onlyDroppedPublishersAreClosedAndTheirMessagesArrive() {
        topic.onMessage(message -> received.add(message.value()));
        topic.publisher().publish("async");
        topic.blockingPublisher().publish("blocking");
        Publisher<String> kept = topic.publisher();
        CompletionStage<?> waiting = topic.publisher().awaitSubscribers(5, Duration.ofDays(365));
        var subscriber = topic.publisher().flowSubscriber();

        pumpUntil(() -> {
            System.gc();
            runtime.advance(UnusedPublishers.CHECK_INTERVAL);
            return streams.outgoing.get(0).closed && streams.outgoing.get(1).closed;
        });

        pumpUntil(() -> received.size() == 2);
        assertThat(streams.outgoing.subList(2, 5)).noneMatch(stream -> stream.closed);
        assertThat(waiting.toCompletableFuture()).isNotDone();
        assertThat(leaks.ofAllThreads()).first().asString().contains("news", "Topic.publish");
        assertThat(kept.tryPublish("still open")).isTrue();
        assertThat(subscriber.completion().toCompletableFuture()).isNotDone();
    }
}
