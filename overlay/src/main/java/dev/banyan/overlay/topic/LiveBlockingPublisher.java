package dev.banyan.overlay.topic;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.Receipt;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.NonBlockingThread;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Adds blocking to a {@link LivePublisher}. Like {@link PublisherHandle}, it stays reachable during a call. Thread-safe. */
final class LiveBlockingPublisher<T> implements BlockingPublisher<T> {
    private final LivePublisher<T> publisher;
    private final LongSupplier nanoClock;

    /** @param publisher may complete its stages on any thread, because they only wake blocked callers */
    LiveBlockingPublisher(LivePublisher<T> publisher, LongSupplier nanoClock) {
        this.publisher = publisher;
        this.nanoClock = nanoClock;
    }

    @Override
    public PublisherId id() {
        return publisher.id();
    }

    @Override
    public void publish(T value, Headers headers) {
        NonBlockingThread.rejectBlocking("BlockingPublisher.publish");
        send(publisher.encode(value, headers));
    }

    void send(OutgoingMessage message) {
        try {
            if (!publisher.offer(message, null)) {
                offerWhenThereIsRoom(message, () -> publisher.offer(message, null));
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public Receipt publishAndWait(T value, Headers headers) {
        NonBlockingThread.rejectBlocking("BlockingPublisher.publishAndWait");
        return sendAndWait(publisher.encode(value, headers));
    }

    Receipt sendAndWait(OutgoingMessage message) {
        try {
            CompletableFuture<Receipt> receipt = new CompletableFuture<>();
            offerWhenThereIsRoom(message, () -> publisher.offer(message, receipt));
            return publisher.await(receipt);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private void offerWhenThereIsRoom(OutgoingMessage message, BooleanSupplier offer) {
        long deadlineNanos = nanoClock.getAsLong() + publisher.timeout().toNanos();
        boolean inTime = true;
        // Try once more after the timeout: there may be room, as waiters wake only when the buffer is half empty.
        while (!offer.getAsBoolean()) {
            if (!inTime) {
                throw new OverlayException(
                        Reason.BUFFER_FULL,
                        "the message was not published: the buffer of publisher " + publisher.name()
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
            throw new OverlayException(
                    Reason.INTERRUPTED,
                    "the message was not published: the thread was interrupted while the buffer of publisher "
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
        try {
            Await.result(publisher.awaitSubscribers(count, atMost), atMost.plus(LivePublisher.TIMEOUT_MARGIN));
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void close() {
        NonBlockingThread.rejectBlocking("BlockingPublisher.close");
        publisher.closeAndWait();
    }
}
