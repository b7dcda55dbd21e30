package dev.banyan.overlay;

/**
 * The point at which a published message is acknowledged. On a durable topic, a store must also have the message; see
 * {@link AckRequirement}.
 */
public enum Ack {
    /** When the message is in this node's log. It may not have reached any other member yet. */
    SENT,
    /**
     * When every subscribing member, or every selected recipient, has received the message. The acknowledgement fails if nobody
     * subscribes, or if a member that might be a subscriber has departed or is unreachable. {@link AckRequirement#members} accepts
     * fewer members.
     */
    ALL
}
