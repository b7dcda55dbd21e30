package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Delivery;
import dev.banyan.server.admin.json.TopicLine;
import org.jspecify.annotations.Nullable;

/**
 * One JSON line of a topic subscription's response stream, before it is encoded for the client.
 *
 * @param delivery the delivery that the line describes; null for a status or error line
 */
record SubscriptionEvent(TopicLine line, @Nullable Delivery<byte[]> delivery) {
    static SubscriptionEvent of(TopicLine line) {
        return new SubscriptionEvent(line, null);
    }

    /** @param topic the delivery's topic in a subscription to a pattern; otherwise null */
    static SubscriptionEvent of(Delivery<byte[]> delivery, @Nullable String topic) {
        return new SubscriptionEvent(TopicLine.of(delivery, topic), delivery);
    }
}
