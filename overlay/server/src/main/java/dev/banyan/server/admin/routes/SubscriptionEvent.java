package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Delivery;
import dev.banyan.server.admin.json.TopicLine;
import org.jspecify.annotations.Nullable;

/**
 * A line of a subscription on its way to the client.
 *
 * @param delivery the delivery that the line describes; null for a line that the server adds
 */
record SubscriptionEvent(TopicLine line, @Nullable Delivery<byte[]> delivery) {
    static SubscriptionEvent of(TopicLine line) {
        return new SubscriptionEvent(line, null);
    }

    static SubscriptionEvent of(Delivery<byte[]> delivery, @Nullable String topic) {
        return new SubscriptionEvent(TopicLine.of(delivery, topic), delivery);
    }
}
