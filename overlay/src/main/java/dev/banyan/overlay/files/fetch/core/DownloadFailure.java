package dev.banyan.overlay.files.fetch.core;

/** The reason why the download of a cache entry from its origin has failed. */
public enum DownloadFailure {
    /** The origin stayed unreachable or overloaded through all retries. */
    OUTAGE,
    /** The content does not match the digest in its cache key. */
    WRONG_CONTENT,
    /** As {@link #WRONG_CONTENT}, but the download resumed an earlier one, whose bytes may be at fault. */
    WRONG_AFTER_RESUMING,
    /** Any other failure at the origin, such as rejected credentials, or a version other than the announced one. */
    REJECTED,
    /** The cache could not be written, or this node had another local error. */
    CACHE
}
