package dev.banyan.overlay.files.fetch.core;

/** The action that clients take when content that they are reading through the cache or the group fails to arrive. */
public enum Fallback {
    /** Fail the client's request, because another attempt would fail as well. */
    NONE,
    /** Request the content from the group again. */
    REJOIN,
    /**
     * Request the content from the group once more, because the wrong content might have come from another client's
     * URL. Only once, because this client's URL might be faulty too.
     */
    RETRY_ONCE,
    /** Download from the origin with the client's own credentials, bypassing cache and group. */
    BYPASS
}
