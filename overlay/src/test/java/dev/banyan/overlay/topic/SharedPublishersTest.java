package dev.banyan.overlay.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.text.CapturedLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code Topic.publish}. */
class SharedPublishersTest extends SmallBufferTopic {
    @RegisterExtension
    final CapturedLog log = new CapturedLog(LivePublisher.class);

    private void pumpWhile(Runnable calls) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(calls);
        pumpUntil(done::isDone);
        done.join();
    }

    @Test
    void aBurstBeyondTheBufferArrivesWholeAndInOrder() {
        topic.onMessage(message -> received.add(message.value()));

        pumpWhile(() -> values.forEach(topic::publish));

        pumpUntil(() -> received.size() == values.size());
        assertThat(received).isEqualTo(values);
    }

    @Test
    void allHandlesOfATopicShareOnePublisherWhateverTheirCodecs() {
        topic.onMessage(message -> received.add(message.value()));

        pumpWhile(() -> {
            topics.topic("news", TopicCodec.text()).publish("a");
            topics.topic("news", TopicCodec.bytes()).publish(new byte[] {'b'});
        });

        pumpUntil(() -> received.size() == 2);
        assertThat(received).containsExactly("a", "b");
        assertThat(streams.outgoing).hasSize(1);
    }

    @Test
    void theFirstCallThrowsIfThePublisherIsRefused() {
        streams.setRoom(0);
        CompletableFuture<Void> call = CompletableFuture.runAsync(() -> topic.publish("first"));
        pumpUntil(
                () -> !streams.outgoing.isEmpty() && streams.outgoing.getFirst().waitingBytes() > 0);
        assertThat(call).isNotDone();

        streams.outgoing.getFirst().listener.failed("there are too many publishers");

        assertThatThrownBy(call::join)
                .cause()
                .hasMessageContaining("too many publishers")
                .isInstanceOfSatisfying(
                        OverlayException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CLOSED));
    }

    @Test
    void theNextCallThrowsIfBufferedMessagesWereLost() {
        pumpWhile(() -> topic.publish("first"));
        topic.publish("buffered");

        streams.outgoing.getFirst().listener.failed("an internal error");
        assertThatThrownBy(() -> topic.publish("refused"))
                .hasMessageContainingAll("an internal error", "were not sent");
        pumpWhile(() -> topic.publish("next"));

        assertThat(log.warnings()).singleElement().asString().contains("news", "lost 20 unsent bytes");
        assertThat(streams.outgoing).hasSize(2);
    }

    @Test
    void aPublisherIsClosedOnlyAfterAnIdleMinute() {
        pumpWhile(() -> topic.publish("first"));
        runtime.advance(SharedPublishers.IDLE_TIMEOUT.minusSeconds(1));
        pumpWhile(() -> topic.publish("second"));
        runtime.advance(Duration.ofSeconds(30));
        assertThat(streams.outgoing.getFirst().closed).isFalse();

        runtime.advance(Duration.ofSeconds(30));

        assertThat(streams.outgoing.getFirst().closed).isTrue();
        pumpWhile(() -> topic.publish("third"));
        assertThat(streams.outgoing).hasSize(2);
    }

    @Test
    void theLeastRecentlyUsedPublishersMakeRoomForOtherTopics() {
        pumpWhile(() -> topic.publish("first"));
        runtime.advance(Duration.ofSeconds(1));
        pumpWhile(() -> IntStream.range(0, 256)
                .forEach(room -> topics.topic("room." + room, TopicCodec.text()).publish("")));

        assertThat(streams.outgoing).filteredOn(stream -> stream.closed).containsExactly(streams.outgoing.getFirst());
    }

    @Test
    void aValueThatIsTooLargeThrowsAndOpensNoPublisher() {
        String value = "x".repeat(ManualRuntime.settings().largeMessageBytesMax() + 1);

        assertThatThrownBy(() -> topic.publish(value))
                .isInstanceOfSatisfying(
                        OverlayException.class, e -> assertThat(e.reason()).isEqualTo(Reason.TOO_LARGE));
        assertThat(streams.outgoing).isEmpty();
    }
}
