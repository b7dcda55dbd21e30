package dev.banyan.overlay.bulk.transfer;

import java.nio.charset.StandardCharsets;

/**
 * One fetch of content that comes from outside the group. Every member learns of it, and those take the content that want it.
 *
 * @param key names the content: the same text is the same bytes, whoever fetches them; 1 to 1024 bytes of UTF-8
 * @param grant number of the group's leave to fetch it; from 1. When a fetch fails, the next one has a higher number
 * @param preloaded whether the members that the header names take the content without asking; all members, if it names none
 */
public record OriginFetch(String key, long grant, boolean preloaded) {
    private static final int KEY_BYTES_MAX = 1024;

    public OriginFetch {
        requireKey(key);
        if (grant < 1) {
            throw new IllegalArgumentException("the lease epoch must be positive, was " + grant);
        }
    }

    /** Content for members that ask for it. */
    public OriginFetch(String key, long grant) {
        this(key, grant, false);
    }

    /**
     * Returns the key if it can name content.
     *
     * @throws IllegalArgumentException if it is empty or too long
     */
    public static String requireKey(String key) {
        int bytes = key.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > KEY_BYTES_MAX) {
            throw new IllegalArgumentException("a cache key must have 1.." + KEY_BYTES_MAX + " bytes, had " + bytes);
        }
        return key;
    }
}
