package dev.banyan.overlay.files.fetch.core;

/** What the readers of a shared copy do when the copy fails. */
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
