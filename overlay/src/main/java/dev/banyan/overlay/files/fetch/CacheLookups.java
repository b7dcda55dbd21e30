package dev.banyan.overlay.files.fetch;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The cache lookups of clients that have not reached the group's event loop yet. Content can be committed, and its transfer forgotten, between a
 * client's cache miss and its turn on the loop; such a client must look again instead of starting a download. Any thread.
 */
final class CacheLookups {
    /** At most one for each client thread, and one for each query of the group that this node has yet to answer. */
    private final Set<Lookup> open = ConcurrentHashMap.newKeySet();

    /** One attempt to find content in the cache or else in the group. */
    final class Lookup implements AutoCloseable {
        private final String key;
        private volatile boolean stale;

        private Lookup(String key) {
            this.key = key;
        }

        String key() {
            return key;
        }

        /** Whether the content may have entered the cache since the lookup began. */
        boolean isStale() {
            return stale;
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }

    /** Call before reading the cache. */
    Lookup begin(String key) {
        Lookup lookup = new Lookup(key);
        open.add(lookup);
        return lookup;
    }

    void invalidate(String key) {
        for (Lookup lookup : open) {
            if (lookup.key.equals(key)) {
                lookup.stale = true;
            }
        }
    }
}
