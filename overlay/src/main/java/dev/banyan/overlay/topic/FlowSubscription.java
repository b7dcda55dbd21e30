package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.Feed;
import dev.banyan.overlay.base.threads.FeedSubscription;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Delivers a subscription to a {@link Flow.Subscriber} as it signals demand. Rule numbers refer to Reactive Streams 1.0.4. */
final class FlowSubscription<T> implements Flow.Subscription {
    private final AtomicLong demand = new AtomicLong();

    /** Resumes delivery. Null until {@code onSubscribe} has returned, and after the subscription has ended. */
    private volatile @Nullable Runnable wake;

    private volatile @Nullable IllegalArgumentException invalidRequest;
    private volatile boolean cancelled;

    private FlowSubscription() {}

    static <T> void start(
            TopicWiring wiring,
            TopicCodec<T> codec,
            SubscribeOptions options,
            Flow.Subscriber<? super Delivery<T>> subscriber) {
        Objects.requireNonNull(subscriber, "subscriber");
        FlowSubscription<T> subscription = new FlowSubscription<>();
        // Call onSubscribe first, so that no other signal overlaps it (rule 1.3), and an exception leaves nothing to
        // release.
        subscriber.onSubscribe(subscription);
        FeedSubscription.<Delivery<T>>start(
                        "topic " + wiring.topic(),
                        wake -> subscription.new DemandLimitedFeed(wiring, codec, options, wake),
                        delivery -> subscription.deliver(subscriber, delivery))
                .ended()
                .whenCompleteAsync(
                        (_, failure) -> subscription.end(subscriber, failure),
                        wiring.runtime().listeners());
    }

    @Override
    public void request(long count) {
        if (count <= 0) {
            invalidRequest = new IllegalArgumentException(
                    "the number of requested items must be positive (Reactive Streams rule 3.9), was " + count);
        } else {
            demand.accumulateAndGet(count, (pending, more) -> pending + more < 0 ? Long.MAX_VALUE : pending + more);
        }
        wake();
    }

    @Override
    public void cancel() {
        cancelled = true;
        wake();
    }

    private void wake() {
        Runnable task = wake;
        if (task != null) {
            task.run();
        }
    }

    private void deliver(Flow.Subscriber<? super Delivery<T>> subscriber, Delivery<T> delivery) {
        try {
            subscriber.onNext(delivery);
        } catch (Throwable e) {
            // Rule 2.13: the subscription counts as cancelled, and the exception is logged.
            cancelled = true;
            throw e;
        }
    }

    private void end(Flow.Subscriber<?> subscriber, @Nullable Throwable failure) {
        // Rule 3.13: drop the last reference through which the subscriber is reachable.
        wake = null;
        if (cancelled) {
            return;
        }
        if (failure == null) {
            subscriber.onComplete();
        } else {
            subscriber.onError(failure instanceof CompletionException ? failure.getCause() : failure);
        }
    }

    /** Releases deliveries only while there is demand. */
    private final class DemandLimitedFeed implements Feed<Delivery<T>> {
        private final SubscriptionReader<T> reader;

        /** The next delivery, read early so that the subscription's end is detected even without demand. */
        private @Nullable Delivery<T> ahead;

        DemandLimitedFeed(TopicWiring wiring, TopicCodec<T> codec, SubscribeOptions options, Runnable wakeUp) {
            wake = wakeUp;
            reader = new SubscriptionReader<>(wiring, codec, _ -> true, wakeUp);
            reader.open(ListenOptions.of(options));
        }

        @Override
        public @Nullable Delivery<T> poll() {
            if (cancelled) {
                return null;
            }
            IllegalArgumentException invalid = invalidRequest;
            if (invalid != null) {
                throw invalid;
            }
            Delivery<T> next = ahead == null ? reader.next() : ahead;
            if (next == null || demand.get() == 0) {
                ahead = next;
                return null;
            }
            ahead = null;
            demand.decrementAndGet();
            return next;
        }

        @Override
        public boolean isExhausted() {
            return cancelled || (ahead == null && reader.isClosed());
        }

        @Override
        public void close() {
            reader.close();
        }
    }
}
