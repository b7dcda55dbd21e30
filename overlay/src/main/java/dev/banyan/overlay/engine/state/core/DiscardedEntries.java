package dev.banyan.overlay.engine.state.core;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries that this member has discarded, but hides them from applications and neighbours. A departed owner's
 * grace period ends at different times on the two sides of a partition, so a neighbour can later offer an older version
 * of such an entry. The member then restores the discarded version, so that its reads stay monotonic.
 */
final class DiscardedEntries {
    private static final long RETENTION_NANOS = TimeUnit.HOURS.toNanos(1);

    private record Discarded(Entry entry, long expiryNanos) {}

    /** Oldest first. */
    private final LinkedHashMap<Key, Discarded> discarded = new LinkedHashMap<>();

    private long bytes;

    void add(Entry entry, long nowNanos) {
        remove(entry);
        discarded.put(entry.key(), new Discarded(entry, nowNanos + RETENTION_NANOS));
        bytes += entry.bytes();
    }

    /** Drops the version that has the key of {@code entry}, if there is one. */
    void remove(Entry entry) {
        Discarded removed = discarded.isEmpty() ? null : discarded.remove(entry.key());
        if (removed != null) {
            bytes -= removed.entry().bytes();
        }
    }

    /** The discarded version that is newer than {@code entry}; null if there is none. */
    @Nullable
    Entry newerThan(Entry entry) {
        Discarded held = discarded.isEmpty() ? null : discarded.get(entry.key());
        return held != null && held.entry().isNewerThan(entry) ? held.entry() : null;
    }

    void forEach(Consumer<Entry> visitor) {
        discarded.values().forEach(held -> visitor.accept(held.entry()));
    }

    /** Drops the entries discarded over an hour ago, and then the oldest until the rest fit in {@code bytesMax}. */
    void trim(long nowNanos, long bytesMax) {
        for (Iterator<Discarded> oldestFirst = discarded.values().iterator(); oldestFirst.hasNext(); ) {
            Discarded oldest = oldestFirst.next();
            if (oldest.expiryNanos() > nowNanos && bytes <= bytesMax) {
                return;
            }
            oldestFirst.remove();
            bytes -= oldest.entry().bytes();
        }
    }
}
