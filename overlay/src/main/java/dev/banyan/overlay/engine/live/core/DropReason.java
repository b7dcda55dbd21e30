package dev.banyan.overlay.engine.live.core;

/** The reason why received bytes of a stream are dropped. Dropped bytes are counted in {@link LiveStats}. */
public enum DropReason {
    /** The node already has the bytes. */
    DUPLICATE,
    /**
     * The node no longer receives the stream, or cannot append the bytes to its copy of the stream. The bytes cannot be
     * appended if they would leave a gap, or if they extend beyond the flow-control limit ({@link StreamState#limit}).
     */
    NOT_WANTED,
    /** The bytes arrived on a link that {@link LiveCore} has already removed. */
    LINK_CLOSED,
    /** The bytes violate the protocol. */
    PROTOCOL_ERROR
}
