package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A subscription that tells a listener. It has a thread while there is something to tell. */
final class ListenerSubscription<T> implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerSubscription.class);

    private final TopicWiring wiring;
    private final Consumer<? super Delivery<T>> listener;
    private final SubscriptionReader<T> reader;
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private volatile boolean cancelled;

    private ListenerSubscription(
            TopicWiring wiring, TopicCodec<T> codec, Executor threads, Consumer<? super Delivery<T>> listener) {
        this.wiring = wiring;
        this.listener = listener;
        this.reader = new SubscriptionReader<>(wiring, codec, undecodable -> true, () -> threads.execute(this::work));
    }

    static <T> Subscription start(
            TopicWiring wiring, TopicCodec<T> codec, SubscribeOptions options, Consumer<? super Delivery<T>> listener) {
        Executor threads = wiring.runtime().listeners();
        ListenerSubscription<T> subscription = new ListenerSubscription<>(wiring, codec, threads, listener);
        subscription.reader.open(options);
        threads.execute(subscription::work);
        return subscription;
    }

    @Override
    public CompletionStage<Done> ready() {
        return reader.whenReady();
    }

    @Override
    public CompletionStage<Done> ended() {
        return ended;
    }

    @Override
    public void cancel() {
        cancelled = true;
        reader.end();
    }

    /** Tells all there is. The reader has this called again when there is more, never before this has returned. */
    private void work() {
        try {
            while (!cancelled) {
                Delivery<T> next = reader.next();
                if (next != null) {
                    listener.accept(next);
                } else if (reader.isClosed()) {
                    break;
                } else {
                    return;
                }
            }
            end(null);
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    "a subscription to topic {} ended because the subscription or its listener failed",
                    wiring.topic(),
                    e);
            end(e);
        }
    }

    private void end(@Nullable Throwable failure) {
        reader.close();
        if (failure == null) {
            ended.complete(Done.getInstance());
        } else {
            ended.completeExceptionally(failure);
        }
    }
}
