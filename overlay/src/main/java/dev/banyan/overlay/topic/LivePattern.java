package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TopicDelivery;
import dev.banyan.overlay.TopicPattern;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.stream.javadsl.Source;

/** Implements {@link TopicPattern}: subscribes to all topics that match a wildcard pattern. */
final class LivePattern<T> implements TopicPattern<T> {
    private final TopicWiring wiring;
    private final TopicCodec<T> codec;

    LivePattern(TopicWiring wiring, TopicCodec<T> codec) {
        this.wiring = wiring;
        this.codec = Objects.requireNonNull(codec, "codec");
    }

    @Override
    public CompletionStage<PurgeResult> purge() {
        return wiring.purge();
    }

    @Override
    public String pattern() {
        return wiring.topic();
    }

    @Override
    public Source<TopicDelivery<T>, Subscription> subscribe(SubscribeOptions options) {
        return subscribe(ListenOptions.of(options));
    }

    @Override
    public Source<TopicDelivery<T>, Subscription> subscribe(ListenOptions options) {
        return Source.fromGraph(
                new SubscriptionStage<T, TopicDelivery<T>>(wiring, codec, checkStart(options), TopicDelivery::new));
    }

    @Override
    public Subscription listen(SubscribeOptions options, Consumer<? super TopicDelivery<T>> listener) {
        return listen(ListenOptions.of(options), listener);
    }

    @Override
    public Subscription listen(ListenOptions options, Consumer<? super TopicDelivery<T>> listener) {
        Objects.requireNonNull(listener, "listener");
        return start(options, (topic, delivery) -> listener.accept(new TopicDelivery<>(topic, delivery)));
    }

    @Override
    public Subscription onMessage(BiConsumer<? super String, ? super Delivery.Message<T>> onMessage) {
        return ListenerSubscription.startWithoutGapListener(wiring, codec, ListenOptions.latest(), onMessage);
    }

    @Override
    public Subscription onMessage(
            ListenOptions options,
            BiConsumer<? super String, ? super Delivery.Message<T>> onMessage,
            BiConsumer<? super String, ? super Delivery.Gap<T>> onGap) {
        return start(options, ListenerSubscription.dispatcher(onMessage, onGap));
    }

    private Subscription start(ListenOptions options, BiConsumer<String, Delivery<T>> listener) {
        return ListenerSubscription.start(wiring, codec, checkStart(options), listener);
    }

    /** Rejects a start number above 1. A number that suits one topic would silently skip messages of the others. */
    private ListenOptions checkStart(ListenOptions options) {
        if (options.basic().start() instanceof SubscribeOptions.Start.Number from && from.number() > 1) {
            throw new OverlayException("cannot subscribe to pattern '" + pattern() + "' from message " + from.number()
                    + ": each publisher of each topic has its own numbers; use SubscribeOptions.from(1) and skip the"
                    + " messages that you have processed, or subscribe to each topic by name");
        }
        return options;
    }
}
