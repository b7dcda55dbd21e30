package dev.banyan.overlay.base.storage;

import java.util.Locale;

/** The kinds of stored data. The evictable ones come first, in the order of eviction. The names are part of the admin API. */
public enum StorageKind {
    /** A version of a directory or deployment. */
    VERSION,
    /** A pushed image. */
    IMAGE,
    /** A copy of sent content, kept as the base for later patches. */
    SENT,
    /** An entry of the download cache. */
    CACHE,
    /** A partly received copy. */
    PARTIAL,
    /** A received file. */
    FILE,
    /** The data that a deployment's versions share through links, and that outlives each version. */
    SHARED,
    /** Files that an application wrote into a version that has since been pruned. Only an operator deletes them. */
    UNSHARED,
    /** Durable topics. */
    TOPICS,
    /** The rest of the state directory. */
    STATE;

    /** The name in reports and options. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether this kind counts towards {@code banyan.storage.limit}. */
    boolean isContent() {
        return compareTo(FILE) <= 0;
    }

    /** Whether items of this kind can be evicted at all. */
    boolean isEvictable() {
        return compareTo(PARTIAL) <= 0;
    }

    /** Whether an operator can prune items of this kind. */
    public boolean isPrunable() {
        return isEvictable() || this == UNSHARED;
    }
}
