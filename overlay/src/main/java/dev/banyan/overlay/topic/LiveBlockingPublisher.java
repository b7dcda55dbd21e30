package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.NonBlockingThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Adds blocking to a {@link LivePublisher}. Thread-safe. */
final class LiveBlockingPublisher<T> implements BlockingPublisher<T> {
    /** Extra time for the publisher to report its own timeout, which has more details. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(1);

    private final LivePublisher<T> publisher;
    private final LongSupplier nanoClock;

    LiveBlockingPublisher(
            TopicWiring wiring, TopicCodec<T> codec, PublisherOptions options, AckRequirement requirement) {
        // The publisher's futures only wake blocked threads, so a direct executor is safe and saves a thread switch.
        this.publisher = new LivePublisher<>(wiring, codec, options, requirement, Runnable::run);
        this.nanoClock = wiring.runtime().nanoClock();
    }

    @Override
    public PublisherId id() {
        return publisher.id();
    }

    @Override
    public void publish(T value, Headers headers) {
        NonBlockingThread.rejectBlocking("BlockingPublisher.publish");
        OutgoingMessage message = publisher.encode(value, headers);
        if (!publisher.offer(message, null)) {
            offerWhenThereIsRoom(message, () -> publisher.offer(message, null));
        }
    }

    @Override
    public Receipt publishAndWait(T value, Headers headers) {
        NonBlockingThread.rejectBlocking("BlockingPublisher.publishAndWait");
        OutgoingMessage message = publisher.encode(value, headers);
        CompletableFuture<Receipt> receipt = new CompletableFuture<>();
        offerWhenThereIsRoom(message, () -> publisher.offer(message, receipt));
        return Await.result(receipt, publisher.timeout().plus(TIMEOUT_MARGIN));
    }

    private void offerWhenThereIsRoom(OutgoingMessage message, BooleanSupplier offer) {
        long deadlineNanos = nanoClock.getAsLong() + publisher.timeout().toNanos();
        boolean inTime = true;
        // Try once more after the timeout: there may be room, as waiters wake only when the buffer is half empty.
        while (!offer.getAsBoolean()) {
            if (!inTime) {
                throw new OverlayException(Reason.BUFFER_FULL, "the message was not published: the buffer of publisher " + publisher.name()
                                + " has been full for " + Durations.format(publisher.timeout())
                                + "; look for a stalled subscriber in Group.journal(), or raise the timeout in PublisherOptions");
            }
            inTime = waitForRoom(message.bytes(), deadlineNanos - nanoClock.getAsLong());
        }
    }

    /** Blocks until the publisher's buffer may have room. Returns false on timeout. */
    private boolean waitForRoom(int bytes, long timeoutNanos) {
        CountDownLatch room = new CountDownLatch(1);
        Runnable wake = room::countDown;
        try {
            return !publisher.addRoomWaiter(bytes, wake) || room.await(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OverlayException(Reason.INTERRUPTED, "the message was not published: the thread was interrupted while the buffer of publisher "
                            + publisher.name() + " was full",
                    e);
        } finally {
            publisher.removeRoomWaiter(wake);
        }
    }

    @Override
    public void waitForSubscribers(int count, Duration timeout) {
        String method = "BlockingPublisher.waitForSubscribers";
        NonBlockingThread.rejectBlocking(method);
        Duration atMost = Durations.checkedTimeout(method, timeout);
        Await.result(publisher.awaitSubscribers(count, atMost), atMost.plus(TIMEOUT_MARGIN));
    }

    @Override
    public void close() {
        NonBlockingThread.rejectBlocking("BlockingPublisher.close");
        Await.result(publisher.close(), publisher.timeout().plus(TIMEOUT_MARGIN));
    }
}
