package dev.banyan.overlay.engine.live.core;

/** The reason why a stream has ended. */
public enum EndCause {
    /** The publisher was closed. */
    CLOSED,
    /** The publisher's node is missing, or the remaining messages are out of reach. The stream may still resume. */
    LOST
}
