package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException;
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
    private int members;
    private String endReason = "";

    SubscriberWaiters(String topic, TopicRuntime.Timer timer, Executor callbacks) {
        this.topic = topic;
        this.timer = timer;
        this.callbacks = callbacks;
    }

    synchronized CompletableFuture<Done> await(int count, Duration atMost) {
        CompletableFuture<Done> reached = new CompletableFuture<>();
        if (members >= count) {
            reached.complete(Done.getInstance());
        } else if (!endReason.isEmpty()) {
            reached.completeExceptionally(error(count, endReason));
        } else {
            waiters.add(new Waiter(count, reached, timer.after(atMost, () -> timedOut(reached, count, atMost))));
        }
        return reached;
    }

    @SuppressWarnings("ReferenceEquality") // the future identifies its waiter
    private synchronized void timedOut(CompletableFuture<Done> reached, int count, Duration atMost) {
        if (waiters.removeIf(other -> other.reached() == reached)) {
            OverlayException error = error(count, "after " + Durations.format(atMost));
            callbacks.execute(() -> reached.completeExceptionally(error));
        }
    }

    private OverlayException error(int count, String when) {
        return new OverlayException(
                "topic " + topic + " has " + members + " of the " + count + " required subscribing members, " + when);
    }

    synchronized void setMemberCount(int count) {
        members = count;
        for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
            Waiter next = all.next();
            if (next.count() <= count) {
                all.remove();
                next.cancelTimer().run();
                callbacks.execute(() -> next.reached().complete(Done.getInstance()));
            }
        }
    }

    /** Fails all pending waits, and each later wait whose count is not already reached. {@code why} is a clause for the error message. */
    synchronized void ended(String why) {
        endReason = "and " + why;
        for (Waiter next : waiters) {
            next.cancelTimer().run();
            OverlayException error = error(next.count(), endReason);
            callbacks.execute(() -> next.reached().completeExceptionally(error));
        }
        waiters.clear();
    }

    synchronized boolean hasNoSubscribers() {
        return members == 0;
    }
}
