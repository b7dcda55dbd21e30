package dev.banyan.overlay.topic;

import dev.banyan.overlay.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The pending receipts of a publisher, in the order of their messages. Not thread-safe. */
final class PendingReceipts {
    /**
     * @param from the number of the first message that must be stored, if the topic is durable
     * @param number the number of the last message that the receipt covers
     * @param end the stream offset after message {@code number}
     */
    record Pending(long from, long number, long end, long deadlineNanos, CompletableFuture<Receipt> receipt) {}

    private final ArrayDeque<Pending> queue = new ArrayDeque<>();
    /** Receipts that have timed out. They count towards {@link #size} until their messages are acknowledged. */
    private final ArrayDeque<Pending> overdue = new ArrayDeque<>();

    int size() {
        return queue.size() + overdue.size();
    }

    void add(Pending pending) {
        queue.add(pending);
    }

    List<Pending> takeUpToMessage(long number) {
        return take(pending -> pending.number() <= number);
    }

    /** Removes the receipts of the messages that end at or below an offset, and returns those not timed out. */
    List<Pending> takeWritten(long offset) {
        return take(pending -> pending.end() <= offset);
    }

    private List<Pending> take(Predicate<Pending> isDone) {
        while (!overdue.isEmpty() && isDone.test(overdue.element())) {
            overdue.remove();
        }
        List<Pending> taken = new ArrayList<>();
        while (!queue.isEmpty() && isDone.test(queue.element())) {
            taken.add(queue.remove());
        }
        return taken;
    }

    /** Removes all receipts, and returns those not timed out. */
    List<Pending> takeAll() {
        return take(_ -> true);
    }

    /** Returns the receipts that have timed out since the last call. */
    List<Pending> takeOverdue(long nowNanos) {
        List<Pending> taken = new ArrayList<>();
        while (!queue.isEmpty() && queue.element().deadlineNanos() - nowNanos <= 0) {
            taken.add(queue.remove());
        }
        overdue.addAll(taken);
        return taken;
    }

    /** Whether no receipt remains, apart from those that have timed out. */
    boolean isIdle() {
        return queue.isEmpty();
    }

    /** The earliest deadline. Call only while {@link #isIdle} is false. */
    long nextDeadlineNanos() {
        return queue.element().deadlineNanos();
    }
}
