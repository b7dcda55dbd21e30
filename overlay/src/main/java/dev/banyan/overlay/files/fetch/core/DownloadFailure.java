package dev.banyan.overlay.files.fetch.core;

public enum DownloadFailure {
    /** The origin stayed unreachable or overloaded through all retries. */
    OUTAGE,
    /** The content does not match the digest in its key. */
    WRONG_CONTENT,
    /** The content does not match the digest in its key, but its first part came from another download. */
    WRONG_AFTER_RESUMING,
    /** The origin rejected the credentials that the download used, or served another version than it had announced. */
    REJECTED,
    /** The cache could not be written. */
    CACHE
}
