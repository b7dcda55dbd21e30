package dev.banyan.overlay.engine.live.core;

/** The treatment of a subscriber that has stalled a stream for {@code banyan.live.slow-grace}. */
public enum SlowPolicy {
    /** The stream stops waiting for the subscriber. Messages discarded before it reads them become a gap. */
    DEMOTE,
    /** The stream and its publisher wait for the subscriber. */
    BLOCK,
    /** The subscription is ended. */
    DISCONNECT
}
