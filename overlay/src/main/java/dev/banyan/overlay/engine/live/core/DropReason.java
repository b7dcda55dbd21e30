package dev.banyan.overlay.engine.live.core;

/** The reason why received bytes of a stream are dropped. Dropped bytes are counted in {@link LiveStats}. */
public enum DropReason {
    /** The node already has the bytes. */
    DUPLICATE,
    /** The node no longer receives the stream, or the bytes start beyond the log's end or exceed the credit. */
    NOT_WANTED,
    /** The bytes arrived on a link that {@link LiveCore} has already removed. */
    LINK_CLOSED,
    /** The bytes violate the protocol. */
    PROTOCOL_ERROR
}
