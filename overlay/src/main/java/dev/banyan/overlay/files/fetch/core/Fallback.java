package dev.banyan.overlay.files.fetch.core;

/** The action of a shared copy's readers when it fails. */
public enum Fallback {
    /** Fail too: another attempt would be no better now. */
    NONE,
    /** Request the content from the group again. */
    REJOIN,
    /** Request it once more, and then fail: the failure may lie with another client's URL, or with every client's. */
    RETRY_ONCE,
    /** Download from the origin with the client's own credentials, bypassing cache and group. */
    BYPASS
}
