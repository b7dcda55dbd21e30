package dev.banyan.overlay.topic;

import dev.banyan.overlay.engine.live.ReassemblyBudget;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free queue of a subscription's events, from the event loop to the reader's thread. The subscription's credit
 * bounds the queued bytes. The {@link SubscriptionReader} is woken only if it sleeps, so a burst of events costs one wake-up.
 */
final class Inbox implements SubscriberListener {
    @FunctionalInterface
    interface Event {
        /** Applies the event. The decoder takes ownership of the event's buffer, if any. */
        void applyTo(DeliveryDecoder<?> decoder);

        /** Releases the buffer of an event that will not be applied. */
        default void drop() {}
    }

    private record Bytes(StreamId stream, ByteBuf bytes) implements Event {
        @Override
        public void applyTo(DeliveryDecoder<?> decoder) {
            decoder.bytesDelivered(stream, bytes);
        }

        @Override
        public void drop() {
            bytes.release();
        }
    }

    private final ConcurrentLinkedQueue<Event> events = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final CompletableFuture<Done> ready = new CompletableFuture<>();
    private final Executor callbacks;
    private final Runnable wake;
    private volatile boolean closed;
    private volatile @Nullable ReassemblyBudget sharingBudget;

    /**
     * @param callbacks the executor on which {@link #whenReady} completes
     * @param wake wakes the reader; may be called on any thread
     */
    Inbox(Executor callbacks, Runnable wake) {
        this.callbacks = callbacks;
        this.wake = wake;
    }

    /** Returns the next event, or null. On the reader's thread. */
    @Nullable
    Event poll() {
        return events.poll();
    }

    /** Requests a wake-up at the next event. Returns false, with no wake-up due, if the reader must poll again. */
    boolean trySleep() {
        asleep.set(true);
        return events.isEmpty() || !asleep.compareAndSet(true, false);
    }

    CompletableFuture<Done> whenReady() {
        return ready;
    }

    /** Discards all present and future events. On the reader's thread. */
    void close() {
        closed = true;
        dropAll();
    }

    private void dropAll() {
        for (Event event = events.poll(); event != null; event = events.poll()) {
            event.drop();
        }
    }

    private void enqueue(Event event) {
        events.add(event);
        if (closed) {
            dropAll();
            return;
        }
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            wake.run();
        }
    }

    /** Call before subscribing. */
    void shareMessages(ReassemblyBudget budget) {
        sharingBudget = budget;
    }

    @Override
    public @Nullable ReassemblyBudget sharingBudget() {
        return sharingBudget;
    }

    @Override
    public void ready() {
        ready.completeAsync(Done::getInstance, callbacks);
    }

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {
        enqueue(decoder -> decoder.streamStarted(stream, at, fromNumber));
    }

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {
        enqueue(new Bytes(stream, bytes));
    }

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
        enqueue(decoder -> decoder.gapFound(stream, resume, reason));
    }

    @Override
    public void ended(StreamId stream, EndCause cause) {
        enqueue(decoder -> decoder.streamEnded(stream, cause));
    }

    @Override
    public void interrupted() {
        enqueue(decoder -> decoder.interrupted(false));
    }

    @Override
    public void storesInterrupted() {
        enqueue(decoder -> decoder.interrupted(true));
    }

    @Override
    public void cursorMoved(String cursor) {
        enqueue(decoder -> decoder.cursorMoved(cursor));
    }

    @Override
    public void replayEnded() {
        enqueue(DeliveryDecoder::replayEnded);
    }

    @Override
    public void closed(String reason, boolean failure) {
        enqueue(decoder -> decoder.subscriptionClosed(reason, failure));
    }
}
