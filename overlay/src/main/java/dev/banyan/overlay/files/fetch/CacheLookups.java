package dev.banyan.overlay.files.fetch;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects stale cache misses. A miss is found on one thread and handled later on the group's event loop. If a transfer has put the content
 * into the cache in between, the lookup must be repeated instead of starting a download. Thread-safe.
 */
final class CacheLookups {
    /** Bounded: one for each client thread, and one for each cache query from the group that is still unanswered. */
    private final Set<Lookup> openLookups = ConcurrentHashMap.newKeySet();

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
            openLookups.remove(this);
        }
    }

    /** Registers a lookup. Call this before reading the cache. */
    Lookup begin(String key) {
        Lookup lookup = new Lookup(key);
        openLookups.add(lookup);
        return lookup;
    }

    void markStale(String key) {
        for (Lookup lookup : openLookups) {
            if (lookup.key.equals(key)) {
                lookup.stale = true;
            }
        }
    }
}
