package dev.banyan.overlay.engine.bulk.transfer;

import java.nio.charset.StandardCharsets;

/**
 * One download from an origin. The member that holds the lease, the exclusive right to perform this download, is the source
 * of the transfer.
 *
 * @param key the cache key; 1 to 1024 bytes of UTF-8
 * @param grant the epoch of the lease, which starts at 1 and increases when the download is reassigned to another
 *     member
 * @param preloaded whether this is a preload: the transfer's header names recipients, which need not request it
 */
public record OriginFetch(String key, long grant, boolean preloaded) {
    private static final int KEY_BYTES_MAX = 1024;

    public OriginFetch {
        requireKey(key);
        if (grant < 1) {
            throw new IllegalArgumentException("the lease epoch must be positive, was " + grant);
        }
    }

    /** Creates an on-demand download, which only members that request the content receive. */
    public OriginFetch(String key, long grant) {
        this(key, grant, false);
    }

    /**
     * Validates a cache key and returns it.
     *
     * @throws IllegalArgumentException if the key is empty or too long
     */
    public static String requireKey(String key) {
        int bytes = key.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > KEY_BYTES_MAX) {
            throw new IllegalArgumentException("a cache key must have 1.." + KEY_BYTES_MAX + " bytes, had " + bytes);
        }
        return key;
    }
}
