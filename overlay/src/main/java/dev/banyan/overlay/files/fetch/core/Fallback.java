package dev.banyan.overlay.files.fetch.core;

/** The action that clients take when content that they are reading through the cache or the group fails to arrive. */
public enum Fallback {
    /** Fail too: another attempt would be no better now. */
    NONE,
    /** Request the content from the group again. */
    REJOIN,
    /** Request it once more, and then fail: the download may have used another client's faulty URL, but this client's may be faulty too. */
    RETRY_ONCE,
    /** Download from the origin with the client's own credentials, bypassing cache and group. */
    BYPASS
}
