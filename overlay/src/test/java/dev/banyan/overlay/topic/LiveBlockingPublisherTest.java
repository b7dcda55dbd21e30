package dev.banyan.overlay.topic;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LiveBlockingPublisherTest extends SmallBufferTopic {
    @Test
    void waitsForRoomAndFlushesOnClose() {
        topic.onMessage(message -> received.add(message.value()));
        BlockingPublisher<String> publisher = topic.blockingPublisher();

        CompletableFuture<Long> unwrittenBytes = CompletableFuture.supplyAsync(() -> {
            try (publisher) {
                values.forEach(publisher::publish);
            }
            return streams.outgoing.get(0).waitingBytes();
        });
        pumpUntil(() -> unwrittenBytes.isDone()
                && (unwrittenBytes.isCompletedExceptionally() || received.size() == values.size()));

        assertThat(unwrittenBytes.join()).isZero();
        assertThat(received).isEqualTo(values);
        publisher.close();
        assertThatThrownBy(() -> publisher.publish("late")).hasMessageContaining("it is closed");
    }

    @Test
    void aMessageThatFindsNoRoomInTimeIsNotPublished() {
        BlockingPublisher<String> publisher =
                topic.blockingPublisher(PublisherOptions.defaults().withTimeout(Duration.ofMillis(1)));
        publisher.publish("x".repeat(4096));

        assertThatThrownBy(() -> publisher.publish("lost"))
                .isInstanceOf(OverlayException.class)
                .hasMessageContainingAll("not published", "full for 1 ms");
        pumpUntil(() -> streams.outgoing.get(0).waitingBytes() == 0);
        assertThat(streams.outgoing.get(0).writes).hasSize(1);
        assertThat(publisher).extracting("publisher.roomWaiters", LIST).isEmpty();
    }

    @Test
    void anInterruptedThreadPublishesWhileThereIsRoomAndKeepsItsFlag() {
        BlockingPublisher<String> publisher = topic.blockingPublisher();
        Thread.currentThread().interrupt();

        publisher.publish("x".repeat(4096));

        assertThatThrownBy(() -> publisher.publish("lost")).hasMessageContainingAll("not published", "interrupted");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(streams.outgoing.get(0).writes).hasSize(1);
    }

    @Test
    void aFailureEndsTheWaitForRoomAndIsReportedByClose() {
        BlockingPublisher<String> publisher = topic.blockingPublisher();
        publisher.publish("x".repeat(4096));
        CompletableFuture<Void> blocked = CompletableFuture.runAsync(() -> publisher.publish("next"));

        streams.end();

        assertThatThrownBy(() -> Await.result(blocked, SOON)).hasMessageContaining("the streams have ended");
        assertThatThrownBy(publisher::close).hasMessageContaining("the streams have ended");
    }

    @Test
    void anAcknowledgementNeedsNoCallbackThread() {
        BlockingPublisher<String> publisher = topic.blockingPublisher();

        CompletableFuture<Receipt> receipt = CompletableFuture.supplyAsync(() -> publisher.publishAndWait("one"));
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            streams.pump();
            return receipt.isDone();
        });

        assertThat(receipt.join().number()).isEqualTo(1);
    }
}
