package dev.banyan.overlay;

/**
 * An element of a subscription to a {@link TopicPattern}.
 *
 * @param topic the name of the matching topic; the pattern for a delivery without a topic, such as an interruption
 * @param delivery a message, a gap or the end of a publisher on that topic
 * @param <T> the type of the message values
 */
public record TopicDelivery<T>(String topic, Delivery<T> delivery) {}
