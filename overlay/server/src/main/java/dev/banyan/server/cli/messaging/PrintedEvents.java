package dev.banyan.server.cli.messaging;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of a durable subscription that have been printed but not acknowledged. An event that is still in the pipe is
 * not acknowledged, because it is lost if the reader exits. Thread-safe, but only one thread may acknowledge at a time.
 */
final class PrintedEvents {
    private static final long POLL_NANOS = 1_000_000;

    private record Event(long endBytes, String ack) {}

    private final LongSupplier unreadBytes;

    /** The node bounds the number of unacknowledged events. */
    private final Queue<Event> unread = new ArrayDeque<>();

    /** A lower bound, which errs towards repeating an event. */
    private long printedBytes;

    private @Nullable String lastRead;
    private @Nullable String lastAcknowledged;

    PrintedEvents(LongSupplier unreadBytes) {
        this.unreadBytes = unreadBytes;
    }

    synchronized void printed(String line) {
        printedBytes += line.codePointCount(0, line.length()) + 1L;
    }

    /** Ends an event, whose lines have been printed. */
    synchronized void add(String ack) {
        unread.add(new Event(printedBytes, ack));
    }

    /** Waits until all events have been read, or none has been for {@code pause}. Returns whether all have been read. */
    boolean awaitReader(Duration pause) {
        long progressNanos = System.nanoTime();
        while (!isRead() && System.nanoTime() - progressNanos < pause.toNanos()) {
            if (advance()) {
                progressNanos = System.nanoTime();
            } else {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        return isRead();
    }

    private synchronized boolean isRead() {
        return unread.isEmpty();
    }

    private synchronized boolean advance() {
        long readBytes = printedBytes - unreadBytes.getAsLong();
        int before = unread.size();
        while (!unread.isEmpty() && unread.element().endBytes() <= readBytes) {
            lastRead = unread.remove().ack();
        }
        return unread.size() < before;
    }

    /** Returns the {@code ack} value of the last event that has been read. */
    synchronized Optional<String> lastRead() {
        advance();
        return Optional.ofNullable(lastRead);
    }

    /** Passes on {@link #lastRead}, unless an earlier call has succeeded with it. */
    void acknowledge(Consumer<String> node) {
        lastRead().filter(ack -> !ack.equals(lastAcknowledged)).ifPresent(ack -> {
            node.accept(ack);
            lastAcknowledged = ack;
        });
    }

    /** Forgets the events of a connection that has ended. */
    synchronized void forgetEvents() {
        unread.clear();
        lastRead = null;
    }
}
