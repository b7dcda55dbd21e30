package dev.banyan.overlay;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A named publish-subscribe channel in a group, with any number of publishers and subscribers. All members must use the
 * same codec for a topic. Thread-safe.
 *
 * <pre>{@code
 * Topic<String> news = group.topic("news", TopicCodec.text());
 * news.onMessage(SubscribeOptions.latest(), message -> show(message.value()), gap -> reload());
 * news.publish("hello");
 * }</pre>
 *
 * <p>{@link #subscribe} and {@link Publisher#sink} connect a topic to Pekko Streams, and {@link #flowPublisher} and
 * {@link Publisher#flowSubscriber} to {@link Flow}.
 *
 * @param <T> the type of the message values
 */
public interface Topic<T> {
    /** Returns the topic's name, which is unique in its group. */
    String name();

    /** Publishes a value without headers; see {@link #publish(Object, Headers)}. */
    default void publish(T value) {
        publish(value, Headers.NONE);
    }

    /**
     * Publishes a value with headers to the current subscribers, and blocks while they lag behind.
     *
     * <p>All calls for a topic on this node share one publisher, so the messages of one thread keep their order. The
     * publisher is closed after a minute without a call, or earlier if the node publishes on hundreds of topics.
     * Its first message, and each message of a durable topic, also waits
     * for its {@linkplain AckRequirement#defaults acknowledgement}. Each wait lasts at most {@code banyan.topic.receipt-timeout}.
     *
     * @throws OverlayException like {@link BlockingPublisher#publishAndWait(Object, Headers)}
     * @throws IllegalStateException on an event loop
     */
    void publish(T value, Headers headers);

    /** Opens a publisher with {@link PublisherOptions#defaults}. */
    Publisher<T> publisher();

    /**
     * Opens a publisher. Its messages are numbered from 1 and delivered in order. It uses memory on this node and on
     * others until it is closed. On a durable topic, a message is acknowledged only once it is stored; see {@link
     * AckRequirement#defaults}.
     *
     * @throws OverlayException if a name, label or selector in the options matches no member
     */
    Publisher<T> publisher(PublisherOptions options);

    /** Opens a blocking publisher with {@link PublisherOptions#defaults}. */
    default BlockingPublisher<T> blockingPublisher() {
        return blockingPublisher(PublisherOptions.defaults());
    }

    /** Opens a publisher whose methods block; otherwise like {@link #publisher(PublisherOptions)}. */
    BlockingPublisher<T> blockingPublisher(PublisherOptions options);

    /**
     * Subscribes to new messages; see {@link #subscribe(SubscribeOptions)}. Use {@link Subscription#ready} or
     * {@link Publisher#awaitSubscribers} to wait until the subscription is established.
     */
    Source<Delivery<T>, Subscription> subscribe();

    /**
     * Returns a source that opens a subscription on each materialization. It buffers at most
     * {@code banyan.topic.subscriber-buffer} bytes ahead of demand, and completes when this node leaves the group.
     *
     * <p>The source fails with an {@link OverlayException} if a value cannot be decoded (the exception names the topic,
     * publisher and message number), if the subscriber is disconnected for being too slow, or if this node has reached
     * its limit on subscriptions. With {@code
     * ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider())}, it emits a {@link Delivery.Gap} for
     * an undecodable value and continues.
     */
    Source<Delivery<T>, Subscription> subscribe(SubscribeOptions options);

    /**
     * Returns a {@link Flow.Publisher} that opens a subscription for each of its subscribers. Use {@link Publisher#awaitSubscribers} to
     * wait until a subscription is established.
     *
     * <p>After {@code onSubscribe}, a subscriber is called on a thread where it may block. At most
     * {@code banyan.topic.subscriber-buffer} bytes are buffered ahead of its demand. It receives a {@link Delivery.Gap} for a value
     * that cannot be decoded, {@code onComplete} when this node leaves the group, and {@code onError} if the subscription fails.
     */
    Flow.Publisher<Delivery<T>> flowPublisher(SubscribeOptions options);

    /**
     * Subscribes with a callback. This uses less CPU than a stream and needs no ActorSystem in the application.
     *
     * <p>The listener is called for one delivery at a time, on a thread where it may block, with the caller's context
     * class loader. At most {@code banyan.topic.subscriber-buffer} bytes are buffered ahead of it. It receives a {@link
     * Delivery.Gap} for a value that cannot be decoded, and the cause is logged.
     *
     * <p>If the listener throws an exception for a message, that is logged and the subscription continues. It ends
     * instead if it has a durable name or a cursor, whose position would pass the message, or if the listener throws for
     * another delivery. {@link Subscription#ended} reports the end, whatever its cause.
     */
    Subscription listen(SubscribeOptions options, Consumer<? super Delivery<T>> listener);

    /**
     * Subscribes to new messages with a callback. A gap ends the subscription, and fails {@link Subscription#ended},
     * unless it is the notice of a lost publisher or {@linkplain Delivery#sparesStoredMessages spares stored messages};
     * those are only logged. To handle every possible loss, use {@link #onMessage(SubscribeOptions, Consumer, Consumer)}.
     */
    Subscription onMessage(Consumer<? super Delivery.Message<T>> onMessage);

    /**
     * Subscribes with one callback for messages and one for gaps, which report every possible loss. They are called in the order of delivery, one call at
     * a time, as described for {@link #listen}. Unlike {@code listen}, this does not report a publisher's end.
     *
     * <p>Messages that other members publish before the subscription is established might not be delivered; see {@link
     * Subscription#ready}.
     */
    default Subscription onMessage(
            SubscribeOptions options,
            Consumer<? super Delivery.Message<T>> onMessage,
            Consumer<? super Delivery.Gap<T>> onGap) {
        return onMessage(ListenOptions.of(options), onMessage, onGap);
    }

    /** As {@link #onMessage(SubscribeOptions, Consumer, Consumer)}, with further options. */
    Subscription onMessage(
            ListenOptions options,
            Consumer<? super Delivery.Message<T>> onMessage,
            Consumer<? super Delivery.Gap<T>> onGap);

    /**
     * Like {@link #onMessage(SubscribeOptions, Consumer, Consumer)}, but runs the codec and the callbacks on the group's event loop. This saves a thread hand-off, and so latency and CPU time.
     *
     * <p><b>The callbacks must not block and should return within microseconds.</b> While one runs, the event loop neither forwards
     * messages nor serves other subscriptions, transfers or the tree, in this group or in others that share the loop.
     * {@link SlowPolicy} does not protect against a slow callback.
     *
     * <p>A callback may publish with {@link Publisher#tryPublish} or {@link Publisher#publish}, cancel subscriptions, and call other
     * methods that return a stage. {@link Await#result}, the other methods that block with a timeout, and {@link Overlay#close} throw
     * {@link IllegalStateException} in a callback. Other ways of blocking, such as {@code CompletableFuture.join}, are not detected and
     * can deadlock the node.
     */
    Subscription onMessageInEventLoop(
            SubscribeOptions options,
            Consumer<? super Delivery.Message<T>> onMessage,
            Consumer<? super Delivery.Gap<T>> onGap);

    /** Opens a publisher whose acknowledgements fail unless they meet a requirement; otherwise like {@link #publisher(PublisherOptions)}. */
    Publisher<T> publisher(PublisherOptions options, AckRequirement requirement);

    /** Opens a publisher whose methods block; otherwise like {@link #publisher(PublisherOptions, AckRequirement)}. */
    BlockingPublisher<T> blockingPublisher(PublisherOptions options, AckRequirement requirement);

    /** As {@link #subscribe(SubscribeOptions)}, with further options. */
    Source<Delivery<T>, Subscription> subscribe(ListenOptions options);

    /** As {@link #listen(SubscribeOptions, Consumer)}, with further options, such as an error handler. */
    Subscription listen(ListenOptions options, Consumer<? super Delivery<T>> listener);

    /** As {@link #onMessage(Consumer)}, with options. If the options have an error handler, gaps are passed to it instead of ending the subscription. */
    Subscription onMessage(ListenOptions options, Consumer<? super Delivery.Message<T>> onMessage);

    /**
     * Deletes this durable topic's messages so far from all nodes that store it (its stores). An offline store does so
     * when it returns. Subscriptions with a durable name receive a gap. Messages that are published after the stage
     * completes are not affected.
     *
     * @return a stage that completes when the online stores have finished, or after 8 s with the unfinished stores listed as pending;
     *     it fails with an {@link OverlayException} if no node stores the topic, or no store has recorded the purge
     */
    CompletionStage<PurgeResult> purge();
}
