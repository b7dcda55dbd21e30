package dev.banyan.overlay.engine.live.core;

/**
 * The treatment of a subscriber that reads more slowly than messages are published. Flow control limits how far a
 * stream of messages can run ahead of a subscriber, so a slow subscriber stalls the stream. The policy applies once
 * such a stall has lasted for {@code banyan.live.slow-grace}.
 */
public enum SlowPolicy {
    /**
     * The stream stops waiting for the subscriber. Messages that leave memory before the subscriber has read them are
     * reported to it as missing.
     */
    DEMOTE,
    /** The stream and its publisher wait for the subscriber. */
    BLOCK,
    /** The subscription is ended. */
    DISCONNECT
}
