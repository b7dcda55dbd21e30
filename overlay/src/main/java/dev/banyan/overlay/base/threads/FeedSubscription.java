package dev.banyan.overlay.base.threads;

import dev.banyan.overlay.Subscription;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the elements of a {@link Feed} to a listener, one at a time, and logs the listener's exceptions. It holds a thread only while there are elements. Thread-safe.
 *
 * @param <T> the type of the elements
 */
public final class FeedSubscription<T> implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(FeedSubscription.class);

    private final String subject;
    private final Consumer<? super T> listener;
    private final Runnable deliverTask = ListenerThreads.withCallersClassLoader(this::deliverAll);
    private final CompletableFuture<Done> ended = new CompletableFuture<>();

    /**
     * The number of wake-ups not yet handled; above zero while a thread drains the feed. It starts at 1, so that no wake-up starts a
     * thread before the feed is open, and stays above zero once the subscription has ended.
     */
    private final AtomicLong wakeUps = new AtomicLong(1);

    private final Feed<T> feed;
    private volatile boolean cancelled;

    private FeedSubscription(String subject, Function<Runnable, Feed<T>> open, Consumer<? super T> listener) {
        this.subject = subject;
        this.listener = Objects.requireNonNull(listener, "listener");
        this.feed = open.apply(this::wake);
    }

    /**
     * Opens a feed on this thread and starts to drain it.
     *
     * @param subject what the listener receives, for the log; for example "the events of group main"
     * @param open creates the feed. It is given a task that the feed must run, on any thread, when it may have a new element or has
     *     ended. The task does not block
     */
    public static <T> Subscription start(
            String subject, Function<Runnable, Feed<T>> open, Consumer<? super T> listener) {
        FeedSubscription<T> subscription = new FeedSubscription<>(subject, open, listener);
        ListenerThreads.POOL.execute(subscription.deliverTask);
        return subscription;
    }

    @Override
    public CompletionStage<Done> ready() {
        return CompletableFuture.completedStage(Done.getInstance());
    }

    @Override
    public CompletionStage<Done> ended() {
        return ended.minimalCompletionStage();
    }

    @Override
    public void cancel() {
        cancelled = true;
        wake();
    }

    private void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            ListenerThreads.POOL.execute(deliverTask);
        }
    }

    private void deliverAll() {
        try {
            long pendingWakeUps = wakeUps.get();
            while (deliverAvailable()) {
                pendingWakeUps = wakeUps.addAndGet(-pendingWakeUps);
                if (pendingWakeUps == 0) {
                    return;
                }
            }
        } catch (Throwable e) {
            LOG.warn("a subscription to {} ended because the subscription or its listener failed", subject, e);
            feed.close();
            ended.completeExceptionally(e);
            return;
        }
        feed.close();
        ended.complete(Done.getInstance());
    }

    /** Delivers the available elements, and returns whether the subscription continues. */
    private boolean deliverAvailable() {
        while (!cancelled) {
            T next = feed.poll();
            if (next == null) {
                return !feed.isExhausted();
            }
            try {
                listener.accept(next);
            } catch (RuntimeException e) {
                LOG.warn("a listener to {} has failed", subject, e);
            }
        }
        return false;
    }
}
