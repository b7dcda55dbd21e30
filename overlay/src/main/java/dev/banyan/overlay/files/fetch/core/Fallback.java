package dev.banyan.overlay.files.fetch.core;

/** The action that clients take when content that they are reading through the cache or the group fails to arrive. */
public enum Fallback {
    /** Fail the client's request, as after an outage of the origin, a cancellation, or this node's departure. */
    NONE,
    /** Request the content from the group again. After repeated failures, act as for {@link #BYPASS}. */
    REJOIN,
    /**
     * After a digest mismatch, request the content from the group once more, because it might have come from another
     * client's URL. Only once, because this client's URL might be faulty too.
     */
    RETRY_ONCE,
    /** Download from the origin with the client's own credentials. If the cache lacked room, try segments first. */
    BYPASS
}
