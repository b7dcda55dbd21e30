package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublishingSubscriber;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the items of a {@link Flow.Publisher}, and requests the next item once the previous one is in the {@link Outbox}.
 * Rule numbers refer to Reactive Streams 1.0.4.
 *
 * <p>All calls to the upstream are made by {@link #drain}, which runs on one thread at a time (rule 2.7) and does not recurse.
 */
final class FlowSubscriber<T> implements PublishingSubscriber<T> {
    private static final Logger LOG = LoggerFactory.getLogger(FlowSubscriber.class);

    private final LivePublisher<T> publisher;
    private final Executor executor;
    private final AtomicReference<Flow.@Nullable Subscription> upstream = new AtomicReference<>();
    private final AtomicLong drainRequests = new AtomicLong();
    private final CompletableFuture<Done> completion = new CompletableFuture<>();

    /**
     * Runs {@link #drain} on another thread, because {@link #publisher} calls this under its lock, usually on the event
     * loop.
     */
    private final Runnable drainLater;

    private volatile @Nullable OutgoingMessage pendingMessage;
    private volatile boolean hasRequestedItem;
    private volatile boolean inputEnded;
    private volatile @Nullable Throwable failure;
    private volatile boolean finished;

    FlowSubscriber(LivePublisher<T> publisher, Executor executor) {
        this.publisher = publisher;
        this.executor = executor;
        this.drainLater = () -> executor.execute(this::drain);
    }

    @Override
    public CompletionStage<Done> completion() {
        return completion.minimalCompletionStage();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        Objects.requireNonNull(subscription, "subscription");
        if (!upstream.compareAndSet(null, subscription)) {
            subscription.cancel(); // rule 2.5
            return;
        }
        publisher.whenStopped(drainLater);
        drain();
    }

    @Override
    public void onNext(T item) {
        Objects.requireNonNull(item, "item");
        if (finished || failure != null) {
            return;
        }
        if (!hasRequestedItem || pendingMessage != null) {
            failure = new OverlayException(
                    "the upstream sent an item that was not requested (Reactive Streams rule 1.1)");
        } else {
            try {
                pendingMessage = publisher.encode(item, Headers.NONE);
            } catch (OverlayException e) {
                failure = e;
            }
        }
        drain();
    }

    @Override
    public void onError(Throwable cause) {
        Objects.requireNonNull(cause, "cause");
        if (failure == null) {
            failure = cause;
        }
        onComplete();
    }

    @Override
    public void onComplete() {
        inputEnded = true;
        drain();
    }

    private void drain() {
        if (drainRequests.getAndIncrement() != 0) {
            return;
        }
        for (long served = 1; served != 0; served = drainRequests.addAndGet(-served)) {
            try {
                if (!finished) {
                    advance();
                }
            } catch (Throwable e) {
                end(e);
            }
        }
    }

    private void advance() {
        // Read these before the pending message, so that the end of the input is never seen without the last item.
        boolean ended = inputEnded;
        Throwable cause = failure;
        OutgoingMessage message = pendingMessage;
        if (message != null) {
            while (!publisher.offer(message, null)) {
                publisher.removeRoomWaiter(drainLater);
                if (publisher.addRoomWaiter(message.bytes(), drainLater)) {
                    return;
                }
            }
            hasRequestedItem = false;
            pendingMessage = null;
        }
        if (ended || cause != null) {
            end(cause);
            return;
        }
        publisher.checkOpen();
        Flow.Subscription subscription = upstream.get();
        if (!hasRequestedItem && subscription != null) {
            hasRequestedItem = true;
            subscription.request(1);
        }
    }

    private void end(@Nullable Throwable cause) {
        finished = true;
        pendingMessage = null;
        publisher
                .close()
                .whenCompleteAsync((_, closeFailure) -> complete(cause == null ? closeFailure : cause), executor);
        Flow.Subscription subscription = upstream.get();
        if (!inputEnded && subscription != null) {
            subscription.cancel();
        }
    }

    private void complete(@Nullable Throwable cause) {
        if (cause == null) {
            completion.complete(Done.getInstance());
        } else {
            LOG.warn("the Flow subscriber of publisher {} failed", publisher.name(), cause);
            completion.completeExceptionally(cause);
        }
    }
}
