package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class SharedLinesTest {
    private static final int BYTES = 1000;

    private final AtomicLong nowNanos = new AtomicLong();

    /** Has room for two messages. */
    private final SharedLines lines = new SharedLines(5 * BYTES, Runnable::run, nowNanos::get);

    private final SharedLines.Subscriber first = lines.new Subscriber(BYTES);
    private final SharedLines.Subscriber second = lines.new Subscriber(BYTES);
    private final SharedLines.Subscriber third = lines.new Subscriber(BYTES);

    private static Delivery<byte[]> message(long number) {
        return new Delivery.Message<>(
                new byte[] {}, FakeBackend.PUBLISHER, number, Instant.EPOCH, Headers.of("h", "x".repeat(3 * BYTES)));
    }

    private static CompletableFuture<SubscriptionEvent> encode(SharedLines.Subscriber subscriber, long number) {
        return subscriber.encode("t", message(number), null).toCompletableFuture();
    }

    @Test
    void encodesAMessageOnceForAllSubscribers() {
        assertThat(encode(first, 1).join().sharedJson())
                .isNotNull()
                .isSameAs(encode(second, 1).join().sharedJson());
    }

    @Test
    void aSharedLineGetsTheFieldsOfItsSubscription() {
        SubscriptionEvent shared =
                first.encode("t", message(1), "t").toCompletableFuture().join();
        ByteString none = ByteString.emptyByteString();

        assertThat(shared.encode(none, none).bytes().utf8String())
                .isEqualTo(SubscriptionEvent.of(message(1), "t")
                        .encode(none, none)
                        .bytes()
                        .utf8String());
    }

    @Test
    void aSubscriberWritesOneMessageAtATime() {
        assertThat(encode(first, 1)).isCompleted();
        CompletableFuture<SubscriptionEvent> next = encode(first, 2);
        first.onWritten(false);
        assertThat(next).isNotDone();

        first.onWritten(true);
        assertThat(next).isCompleted();
    }

    @Test
    void aMessageWaitsForRoomUntilAnotherIsWritten() {
        assertThat(encode(first, 1)).isCompleted();
        assertThat(encode(second, 2)).isCompleted();
        CompletableFuture<SubscriptionEvent> waiting = encode(third, 3);
        assertThat(waiting).isNotDone();

        first.onWritten(true);
        await().until(waiting::isDone);
    }

    @Test
    void aModerateMessageDoesNotWaitForTheSlowReadersOfHugeOnes() {
        assertThat(encode(first, 1)).isCompleted();
        assertThat(encode(second, 2)).isCompleted();
        assertThat(encode(third, 3)).isNotDone();
        Delivery<byte[]> moderate =
                new Delivery.Message<>(new byte[50], FakeBackend.PUBLISHER, 1, Instant.EPOCH, Headers.NONE);

        assertThat(lines.new Subscriber(1).encode("other", moderate, null)).isCompleted();
    }

    @Test
    void aResponseThatNeverStartsReleasesItsMessages() {
        assertThat(encode(first, 1)).isCompleted();
        assertThat(encode(second, 2)).isCompleted();
        first.abortUnless(CompletableFuture.failedFuture(new TimeoutException()));
        second.abortUnless(CompletableFuture.completedFuture(true));

        assertThat(encode(third, 3)).isCompleted();
        second.onWritten(true);
        assertThat(encode(second, 3)).isCompleted();
    }

    @Test
    void aFullBudgetDropsOnlyTheSlowestSubscriberEvenIfItStillReads() {
        assertThat(encode(first, 1)).isCompleted();
        nowNanos.incrementAndGet();
        assertThat(encode(second, 2)).isCompleted();
        nowNanos.addAndGet(SharedLines.STALL_TIME.toNanos());
        first.onWritten(false);

        assertThat(encode(third, 3)).isCompleted();
        assertThat(encode(first, 3)).isNotDone();
        second.onWritten(true);
        assertThat(encode(second, 3)).isCompleted();
    }
}
