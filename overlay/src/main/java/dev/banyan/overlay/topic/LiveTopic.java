package dev.banyan.overlay.topic;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.SerialExecutor;
import dev.banyan.tree.config.NonBlockingThread;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.stream.javadsl.Source;

/** The implementation of {@link Topic}, on the group's live streams. */
final class LiveTopic<T> implements Topic<T> {
    private final TopicWiring wiring;
    private final TopicCodec<T> codec;

    LiveTopic(TopicWiring wiring, TopicCodec<T> codec) {
        this.wiring = wiring;
        this.codec = codec;
    }

    @Override
    public CompletionStage<PurgeResult> purge() {
        return wiring.purge();
    }

    @Override
    public String name() {
        return wiring.topic();
    }

    @Override
    public void publish(T value, Headers headers) {
        NonBlockingThread.rejectBlocking("Topic.publish");
        wiring.sharedPublishers().publish(wiring, OutgoingMessage.of(wiring, codec, value, headers));
    }

    @Override
    public Publisher<T> publisher() {
        return publisher(PublisherOptions.defaults());
    }

    @Override
    public Publisher<T> publisher(PublisherOptions options) {
        return publisher(options, AckRequirement.defaults());
    }

    @Override
    public Publisher<T> publisher(PublisherOptions options, AckRequirement requirement) {
        Executor callbacks = wiring.runtime().callbacks();
        return new PublisherHandle<>(
                wiring, () -> new LivePublisher<>(wiring, codec, options, requirement, new SerialExecutor(callbacks)));
    }

    @Override
    public BlockingPublisher<T> blockingPublisher(PublisherOptions options) {
        return blockingPublisher(options, AckRequirement.defaults());
    }

    @Override
    public BlockingPublisher<T> blockingPublisher(PublisherOptions options, AckRequirement requirement) {
        LivePublisher<T> publisher = new LivePublisher<>(wiring, codec, options, requirement, Runnable::run);
        BlockingPublisher<T> handle =
                new LiveBlockingPublisher<>(publisher, wiring.runtime().nanoClock());
        wiring.unusedPublishers().closeWhenUnreachable(publisher, handle);
        return handle;
    }

    @Override
    public Flow.Publisher<Delivery<T>> flowPublisher(SubscribeOptions options) {
        Objects.requireNonNull(options, "options");
        return subscriber -> FlowSubscription.start(wiring, codec, options, subscriber);
    }

    @Override
    public Source<Delivery<T>, Subscription> subscribe() {
        return subscribe(SubscribeOptions.latest());
    }

    @Override
    public Source<Delivery<T>, Subscription> subscribe(SubscribeOptions options) {
        return subscribe(ListenOptions.of(options));
    }

    @Override
    public Source<Delivery<T>, Subscription> subscribe(ListenOptions options) {
        return Source.fromGraph(
                new SubscriptionStage<T, Delivery<T>>(wiring, codec, options, (_, delivery) -> delivery));
    }

    @Override
    public Subscription listen(SubscribeOptions options, Consumer<? super Delivery<T>> listener) {
        return listen(ListenOptions.of(options), listener);
    }

    @Override
    public Subscription listen(ListenOptions options, Consumer<? super Delivery<T>> listener) {
        Objects.requireNonNull(listener, "listener");
        return ListenerSubscription.start(wiring, codec, options, (_, delivery) -> listener.accept(delivery));
    }

    @Override
    public Subscription onMessage(Consumer<? super Delivery.Message<T>> onMessage) {
        return onMessage(ListenOptions.latest(), onMessage);
    }

    @Override
    public Subscription onMessage(ListenOptions options, Consumer<? super Delivery.Message<T>> onMessage) {
        Objects.requireNonNull(onMessage, "onMessage");
        return ListenerSubscription.startWithoutGapListener(
                wiring, codec, options, (_, message) -> onMessage.accept(message));
    }

    @Override
    public Subscription onMessage(
            ListenOptions options,
            Consumer<? super Delivery.Message<T>> onMessage,
            Consumer<? super Delivery.Gap<T>> onGap) {
        return ListenerSubscription.start(wiring, codec, options, dispatcher(onMessage, onGap));
    }

    @Override
    public Subscription onMessageInEventLoop(
            SubscribeOptions options,
            Consumer<? super Delivery.Message<T>> onMessage,
            Consumer<? super Delivery.Gap<T>> onGap) {
        return ListenerSubscription.startInEventLoop(
                wiring, codec, ListenOptions.of(options), dispatcher(onMessage, onGap));
    }

    private static <T> BiConsumer<String, Delivery<T>> dispatcher(
            Consumer<? super Delivery.Message<T>> onMessage, Consumer<? super Delivery.Gap<T>> onGap) {
        Objects.requireNonNull(onMessage, "onMessage");
        Objects.requireNonNull(onGap, "onGap");
        return ListenerSubscription.dispatcher(
                (_, message) -> onMessage.accept(message), (_, gap) -> onGap.accept(gap));
    }
}
