package dev.banyan.overlay;

/**
 * The point at which a published message is acknowledged. On a durable topic, a node that stores the topic must also
 * have the message; see {@link AckRequirement}.
 */
public enum Ack {
    /** When this node has buffered the message for sending. It may not have reached any other member yet. */
    SENT,
    /**
     * When every subscribing member has received the message, or every recipient if the publisher selected some. The
     * acknowledgement fails if nobody subscribes, or if a member that might be a subscriber has departed or is
     * unreachable. To require only some members, use {@link AckRequirement#members}.
     */
    ALL
}
