package dev.banyan.overlay.engine.live.core;

/** The reason why a range of messages is not delivered to a subscription. */
public enum GapReason {
    /** This node or its subscriber was too slow, so the messages were released before the subscriber received them. */
    SLOW,
    /**
     * No neighbour has the messages any more: they were released while this node was cut off, or before it joined. Also
     * used when delivery moves back because forged messages were found.
     */
    RELEASED
}
