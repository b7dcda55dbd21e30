package dev.banyan.overlay;

import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The topics of a group whose names match a pattern; see {@link Group#topics}. Thread-safe.
 *
 * <pre>{@code
 * group.topics("prices.>", TopicCodec.text())
 *         .onMessage(SubscribeOptions.latest(), (topic, message) -> show(topic, message.value()), (_, _) -> reload());
 * }</pre>
 *
 * <p>A subscription has the guarantees of a subscription to each matching {@link Topic}. Once it is
 * {@linkplain Subscription#ready ready}, it also receives all messages of topics that are created later. There is no order between
 * topics. All matching topics share one buffer and one {@link SlowPolicy}.
 *
 * <p>The subscription fails if a member between this node and the root of the group's tree runs a Banyan version
 * without wildcard subscriptions, or has no room for the pattern within its limits on topics.
 *
 * @param <T> the type of the message values
 */
public interface TopicPattern<T> {
    /** Returns the pattern. */
    String pattern();

    /**
     * Returns a source that opens a subscription on each materialization. It buffers, completes and fails as described
     * for {@link Topic#subscribe(SubscribeOptions)}.
     *
     * @throws OverlayException if the options start at a message number above 1, since topics do not share numbers
     */
    Source<TopicDelivery<T>, Subscription> subscribe(SubscribeOptions options);

    /**
     * Subscribes with a callback, which is called as described for {@link Topic#listen}.
     *
     * @throws OverlayException if the options start at a message number above 1, since topics do not share numbers
     */
    Subscription listen(SubscribeOptions options, Consumer<? super TopicDelivery<T>> listener);

    /**
     * Subscribes to new messages with a callback that takes the topic's name and the message. Gaps are
     * treated as described for {@link Topic#onMessage(Consumer)}.
     */
    Subscription onMessage(BiConsumer<? super String, ? super Delivery.Message<T>> onMessage);

    /**
     * Subscribes with one callback for messages and one for gaps. Both take the topic's name first, and are called in
     * the order of delivery, as described for {@link Topic#listen}. A gap that may concern any matching topic has the
     * pattern in place of a name.
     *
     * @throws OverlayException if the options start at a message number above 1, since topics do not share numbers
     */
    default Subscription onMessage(
            SubscribeOptions options,
            BiConsumer<? super String, ? super Delivery.Message<T>> onMessage,
            BiConsumer<? super String, ? super Delivery.Gap<T>> onGap) {
        return onMessage(ListenOptions.of(options), onMessage, onGap);
    }

    /** As {@link #onMessage(SubscribeOptions, BiConsumer, BiConsumer)}, with further options. */
    Subscription onMessage(
            ListenOptions options,
            BiConsumer<? super String, ? super Delivery.Message<T>> onMessage,
            BiConsumer<? super String, ? super Delivery.Gap<T>> onGap);

    /** As {@link #subscribe(SubscribeOptions)}, with further options. */
    Source<TopicDelivery<T>, Subscription> subscribe(ListenOptions options);

    /**
     * As {@link #listen(SubscribeOptions, Consumer)}, with further options. For a delivery without a topic, such as an
     * interruption, {@link TopicDelivery#topic} is the pattern.
     */
    Subscription listen(ListenOptions options, Consumer<? super TopicDelivery<T>> listener);

    /** As {@link Topic#purge}, for all matching topics. */
    CompletionStage<PurgeResult> purge();
}
