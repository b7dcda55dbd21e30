package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;

/** A subscription to one topic as a source. */
final class SubscriptionSource<T> extends SubscriptionStage<T, Delivery<T>> {
    SubscriptionSource(TopicWiring wiring, TopicCodec<T> codec, SubscribeOptions options) {
        super(wiring, codec, options);
    }

    @Override
    Delivery<T> element(String topic, Delivery<T> delivery) {
        return delivery;
    }
}
