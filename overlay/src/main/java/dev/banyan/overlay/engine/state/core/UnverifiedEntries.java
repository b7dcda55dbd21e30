package dev.banyan.overlay.engine.state.core;

import java.util.Iterator;
import java.util.LinkedHashMap;

/**
 * The entries received from one neighbour whose signatures await verification, oldest first. Only the last received per
 * key is kept.
 */
final class UnverifiedEntries {
    /** New entries that would exceed this total are dropped. Anti-entropy ({@link Reconciler}) recovers them later. */
    private static final long BYTES_MAX = 4L << 20;

    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>();
    private long bytes;
    private boolean overflowed;

    void add(Entry entry) {
        Entry replaced = entries.get(entry.key());
        long addedBytes = (long) entry.bytesWithSeal() - (replaced == null ? 0 : replaced.bytesWithSeal());
        if (bytes + addedBytes > BYTES_MAX) {
            overflowed = true;
        } else {
            entries.put(entry.key(), entry);
            bytes += addedBytes;
        }
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    Entry removeOldest() {
        Iterator<Entry> oldestFirst = entries.values().iterator();
        Entry oldest = oldestFirst.next();
        oldestFirst.remove();
        bytes -= oldest.bytesWithSeal();
        return oldest;
    }

    /** Returns whether entries have been dropped since the last call. */
    boolean takeOverflow() {
        boolean result = overflowed;
        overflowed = false;
        return result;
    }
}
