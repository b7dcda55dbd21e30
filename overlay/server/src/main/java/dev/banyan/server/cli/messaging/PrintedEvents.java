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
 * The events of a durable subscription that have been printed, or processed by {@code --exec}, but not acknowledged. An
 * event that is still in the stdout pipe is not acknowledged, because it is lost if the reader exits. Thread-safe, but
 * only one thread may acknowledge at a time.
 */
final class PrintedEvents {
    private static final long POLL_NANOS = 1_000_000;

    private record Event(long endBytes, String ack) {}

    private final LongSupplier bytesInPipe;

    /** Needs no limit of its own, because the node limits the number of unacknowledged events. */
    private final Queue<Event> unread = new ArrayDeque<>();

    /** Counts one byte per character, so it can be too low. At worst, an event is acknowledged late and redelivered. */
    private long printedBytes;

    private @Nullable String lastReadAck;
    private @Nullable String lastAcknowledged;

    PrintedEvents(LongSupplier bytesInPipe) {
        this.bytesInPipe = bytesInPipe;
    }

    synchronized void recordLine(String line) {
        printedBytes += line.codePointCount(0, line.length()) + 1L;
    }

    /** Records that an event is processed. It counts as read once all lines recorded so far have left the pipe. */
    synchronized void recordEvent(String ack) {
        unread.add(new Event(printedBytes, ack));
    }

    /** Waits until all events have been read, or the reader makes no progress for {@code stallTimeout}. Returns whether all have been read. */
    boolean awaitReader(Duration stallTimeout) {
        long lastProgressNanos = System.nanoTime();
        while (!areAllRead() && System.nanoTime() - lastProgressNanos < stallTimeout.toNanos()) {
            if (removeReadEvents()) {
                lastProgressNanos = System.nanoTime();
            } else {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        return areAllRead();
    }

    private synchronized boolean areAllRead() {
        return unread.isEmpty();
    }

    private synchronized boolean removeReadEvents() {
        long readBytes = printedBytes - bytesInPipe.getAsLong();
        int before = unread.size();
        while (!unread.isEmpty() && unread.element().endBytes() <= readBytes) {
            lastReadAck = unread.remove().ack();
        }
        return unread.size() < before;
    }

    /** Removes the events that have left the pipe, and returns the acknowledgement token of the last one so far. */
    synchronized Optional<String> lastReadAck() {
        removeReadEvents();
        return Optional.ofNullable(lastReadAck);
    }

    /** Sends {@link #lastReadAck} to the node, unless that value has already been acknowledged. */
    void acknowledge(Consumer<String> sendToNode) {
        lastReadAck().filter(ack -> !ack.equals(lastAcknowledged)).ifPresent(ack -> {
            sendToNode.accept(ack);
            lastAcknowledged = ack;
        });
    }

    /** Forgets the events of a connection that has ended. */
    synchronized void forgetEvents() {
        unread.clear();
        lastReadAck = null;
    }
}
