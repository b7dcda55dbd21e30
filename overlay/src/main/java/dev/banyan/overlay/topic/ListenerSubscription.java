package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.Futures;
import dev.banyan.overlay.base.threads.ListenerThreads;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A subscription that calls a listener, either on the event loop or on a pooled thread that it holds while there are deliveries. */
final class ListenerSubscription<T> implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerSubscription.class);

    /** The subscription whose listener the thread is calling. */
    private static final ThreadLocal<@Nullable Subscription> DELIVERING = new ThreadLocal<>();

    private final TopicWiring wiring;
    private final BiConsumer<String, Delivery<T>> listener;
    private final Runnable deliverTask = ListenerThreads.withCallersClassLoader(this::deliverAvailable);
    private final SubscriptionReader<T> reader;
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final boolean inEventLoop;
    private final Optional<BiConsumer<Delivery<?>, Exception>> errorHandler;

    /** Whether the application relies on a position that must not pass an unprocessed message. */
    private final boolean keepsPosition;

    private volatile boolean cancelled;

    private ListenerSubscription(
            TopicWiring wiring,
            TopicCodec<T> codec,
            ListenOptions options,
            boolean inEventLoop,
            BiConsumer<String, Delivery<T>> listener) {
        this.wiring = wiring;
        this.listener = listener;
        this.errorHandler = options.errorHandler();
        this.keepsPosition = options.durableName().isPresent() || options.tracksCursor();
        this.inEventLoop = inEventLoop;
        this.reader = new SubscriptionReader<>(wiring, codec, _ -> true, this::wake);
    }

    /** Subscribes a listener that may block. The listener takes the topic name and the delivery. */
    static <T> Subscription start(
            TopicWiring wiring, TopicCodec<T> codec, ListenOptions options, BiConsumer<String, Delivery<T>> listener) {
        ListenerSubscription<T> subscription = new ListenerSubscription<>(wiring, codec, options, false, listener);
        subscription.reader.open(options);
        wiring.listenerSubscriptions().add(subscription);
        subscription.wake();
        return subscription;
    }

    /** Subscribes a listener for messages only. A gap becomes a {@link MissedMessagesException}. */
    static <T> Subscription startWithoutGapListener(
            TopicWiring wiring,
            TopicCodec<T> codec,
            ListenOptions options,
            BiConsumer<? super String, ? super Delivery.Message<T>> onMessage) {
        return start(wiring, codec, options, dispatcher(onMessage, (topic, gap) -> {
            throw new MissedMessagesException(topic, gap);
        }));
    }

    /** Subscribes a listener that runs on the event loop. */
    static <T> Subscription startInEventLoop(
            TopicWiring wiring, TopicCodec<T> codec, ListenOptions options, BiConsumer<String, Delivery<T>> listener) {
        ListenerSubscription<T> subscription = new ListenerSubscription<>(wiring, codec, options, true, listener);
        // Poll the still empty reader before opening it, so that it calls wake() for the first delivery and the
        // listener never runs on this thread. The lock keeps the event loop out until the reader is open.
        synchronized (subscription.reader) {
            subscription.deliverAvailable();
            subscription.reader.open(options);
        }
        return subscription;
    }

    /** Returns a listener that passes messages and gaps to their own callbacks, and ignores other deliveries. */
    static <T> BiConsumer<String, Delivery<T>> dispatcher(
            BiConsumer<? super String, ? super Delivery.Message<T>> onMessage,
            BiConsumer<? super String, ? super Delivery.Gap<T>> onGap) {
        Objects.requireNonNull(onMessage, "onMessage");
        Objects.requireNonNull(onGap, "onGap");
        return (topic, delivery) -> {
            if (delivery instanceof Delivery.Message<T> message) {
                onMessage.accept(topic, message);
            } else if (delivery instanceof Delivery.Gap<T> gap) {
                onGap.accept(topic, gap);
            }
        };
    }

    /** Runs or schedules {@link #deliverAvailable}. Any thread. */
    private void wake() {
        if (inEventLoop) {
            synchronized (reader) {
                deliverTask.run();
            }
        } else {
            wiring.runtime().listeners().execute(deliverTask);
        }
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
    public Optional<String> cursor() {
        return reader.cursor();
    }

    @Override
    public void cancel() {
        cancelled = true;
        reader.requestEnd();
    }

    @Override
    public CompletionStage<Done> drain() {
        reader.drain();
        return ended;
    }

    /**
     * Prepares for the node to stop. Returns {@link #ended} to wait for; empty if called from this subscription's own
     * listener, where the wait could never end.
     */
    Optional<CompletableFuture<Done>> prepareShutdown() {
        if (reader.isDurable()) {
            // A durable subscription can read its undelivered messages from the stores later.
            cancel();
        } else {
            reader.takeBacklog();
        }
        return Optional.of(ended).filter(_ -> !equals(DELIVERING.get()));
    }

    private void deliver(Delivery<T> delivery) {
        try {
            listener.accept(reader.topic(), delivery);
        } catch (Exception e) {
            if (e instanceof MissedMessagesException missed && isUndecodable(delivery)) {
                missed.initCause(reader.lastDecodingError());
            }
            if (errorHandler.isPresent()) {
                errorHandler.get().accept(delivery, e);
            } else if (e instanceof MissedMessagesException missed && missed.isWarning()) {
                LOG.warn("{}", missed.getMessage());
            } else if (delivery instanceof Delivery.Message<T> message
                    && (!keepsPosition || reader.canRetry(delivery))) {
                LOG.warn(
                        "a listener has failed on message {} of publisher {} on topic {}",
                        message.number(),
                        message.publisher(),
                        reader.topic(),
                        e);
            } else {
                if (e instanceof MissedMessagesException && !isUndecodable(delivery)) {
                    // This failure reports the gap. Acknowledge the gap, or it would also end every later subscription
                    // with the same durable name. An undecodable message remains for a subscription with another codec.
                    reader.acknowledge(delivery);
                }
                throw e;
            }
            if (reader.canRetry(delivery)) {
                reader.retry();
                return;
            }
        }
        reader.acknowledge(delivery);
    }

    private static boolean isUndecodable(Delivery<?> delivery) {
        return delivery instanceof Delivery.Gap<?> gap && gap.reason() == Delivery.Gap.Reason.UNDECODABLE;
    }

    /** Calls never overlap, because the reader calls {@link #wake} only after it has run out of deliveries. */
    private void deliverAvailable() {
        DELIVERING.set(this);
        try {
            while (!cancelled) {
                Delivery<T> next = reader.next();
                if (next != null) {
                    deliver(next);
                } else if (reader.isClosed()) {
                    break;
                } else {
                    return;
                }
            }
            end(null);
        } catch (Throwable e) {
            LOG.error(
                    "a subscription to topic {} ended because the subscription or its listener failed",
                    wiring.topic(),
                    e);
            end(e);
        } finally {
            DELIVERING.set(null);
        }
    }

    /** Ends on a pooled thread, because the application's callbacks must not run on the event loop. */
    private void end(@Nullable Throwable failure) {
        if (inEventLoop) {
            wiring.runtime().listeners().execute(() -> release(failure));
        } else {
            release(failure);
        }
    }

    private void release(@Nullable Throwable failure) {
        reader.close();
        reader.whenReleased(saveFailure -> complete(failure == null ? saveFailure : failure));
    }

    private void complete(@Nullable Throwable failure) {
        wiring.listenerSubscriptions().remove(this);
        Futures.complete(ended, Done.getInstance(), failure);
    }
}
