package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;

/** Tracks the number of subscribing members for a publisher's {@code awaitSubscribers}. Thread-safe. */
final class SubscriberWaiters {
    private record Waiter(int count, CompletableFuture<Done> reached, Runnable cancelTimer) {}

    private final String topic;
    private final TopicRuntime.Timer timer;
    private final Executor callbacks;
    private final List<Waiter> waiters = new ArrayList<>();
    private int memberCount;
    private String failureClause = "";

    SubscriberWaiters(String topic, TopicRuntime.Timer timer, Executor callbacks) {
        this.topic = topic;
        this.timer = timer;
        this.callbacks = callbacks;
    }

    synchronized CompletableFuture<Done> await(int count, Duration timeout) {
        CompletableFuture<Done> reached = new CompletableFuture<>();
        if (memberCount >= count) {
            reached.complete(Done.getInstance());
        } else if (!failureClause.isEmpty()) {
            reached.completeExceptionally(error(count, failureClause));
        } else {
            waiters.add(new Waiter(count, reached, timer.after(timeout, () -> timedOut(reached, count, timeout))));
        }
        return reached;
    }

    @SuppressWarnings("ReferenceEquality") // the future identifies its waiter
    private synchronized void timedOut(CompletableFuture<Done> reached, int count, Duration timeout) {
        if (waiters.removeIf(other -> other.reached() == reached)) {
            OverlayException error = error(count, "after " + Durations.format(timeout));
            callbacks.execute(() -> reached.completeExceptionally(error));
        }
    }

    private OverlayException error(int count, String reasonClause) {
        return new OverlayException(
                failureClause.isEmpty() ? Reason.TIMEOUT : Reason.CLOSED,
                "topic " + topic + " has " + memberCount + " of the " + count + " required subscribing members, "
                        + reasonClause);
    }

    synchronized void setMemberCount(int count) {
        memberCount = count;
        for (Iterator<Waiter> iterator = waiters.iterator(); iterator.hasNext(); ) {
            Waiter waiter = iterator.next();
            if (waiter.count() <= count) {
                iterator.remove();
                waiter.cancelTimer().run();
                callbacks.execute(() -> waiter.reached().complete(Done.getInstance()));
            }
        }
    }

    /** Fails all pending waits, and each later wait whose count is not already reached. {@code why} is a clause for the error message. */
    synchronized void failWaits(String why) {
        failureClause = "and " + why;
        for (Waiter waiter : waiters) {
            waiter.cancelTimer().run();
            OverlayException error = error(waiter.count(), failureClause);
            callbacks.execute(() -> waiter.reached().completeExceptionally(error));
        }
        waiters.clear();
    }

    synchronized int memberCount() {
        return memberCount;
    }
}
