package dev.banyan.overlay.topic;

import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Takes what the event loop tells a subscription to the thread that reads it, without a lock. Its bytes are bounded by what the
 * subscription has granted. The reader is woken only when it sleeps, so at most once for all that comes meanwhile.
 */
final class Inbox implements SubscriberListener {
    /** Something that a subscription is told. */
    @FunctionalInterface
    interface Event {
        /** The reader takes it up, and what it holds. */
        void applyTo(Reception<?> reception);

        /** Nobody reads any more. */
        default void drop() {}
    }

    private record Bytes(StreamId stream, ByteBuf bytes) implements Event {
        @Override
        public void applyTo(Reception<?> reception) {
            reception.delivered(stream, bytes);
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

    /**
     * @param callbacks completes what the application waits for
     * @param wake wakes the reader; any thread
     */
    Inbox(Executor callbacks, Runnable wake) {
        this.callbacks = callbacks;
        this.wake = wake;
    }

    /** What was told next; null: nothing. On the reader's thread. */
    @Nullable
    Event poll() {
        return events.poll();
    }

    /** The reader goes to sleep; false: there is something to read after all. */
    boolean sleep() {
        asleep.set(true);
        return events.isEmpty() || !asleep.compareAndSet(true, false);
    }

    /** Completes when the subscription is ready. */
    CompletableFuture<Done> whenReady() {
        return ready;
    }

    /** Nothing is read any more, on the reader's thread. */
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

    @Override
    public void ready() {
        ready.completeAsync(Done::getInstance, callbacks);
    }

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {
        enqueue(reception -> reception.started(stream, at, fromNumber));
    }

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {
        enqueue(new Bytes(stream, bytes));
    }

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
        enqueue(reception -> reception.gap(stream, resume, reason));
    }

    @Override
    public void ended(StreamId stream, EndCause cause) {
        enqueue(reception -> reception.ended(stream, cause));
    }

    @Override
    public void interrupted() {
        enqueue(reception -> reception.interrupted(false));
    }

    @Override
    public void storesInterrupted() {
        enqueue(reception -> reception.interrupted(true));
    }

    @Override
    public void cursorMoved(String cursor) {
        enqueue(reception -> reception.cursorMoved(cursor));
    }

    @Override
    public void replayEnded() {
        enqueue(Reception::replayEnded);
    }

    @Override
    public void demoted(StreamId stream, Duration stalled) {
        // What it misses is told as gaps.
    }

    @Override
    public void closed(String reason, boolean failure) {
        enqueue(reception -> reception.closed(reason, failure));
    }
}
