package dev.banyan.overlay;

/** When a published message is acknowledged. */
public enum Ack {
    /** When the message is in this node's log. It may not have reached any other member yet. */
    SENT,
    /** When every subscribing member has received the message or is listed in {@link Receipt#departed}. */
    ALL
}
