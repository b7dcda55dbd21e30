package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Expires tombstones after 10 minutes, so that unused tables free their memory. A member that was partitioned for longer than that restores
 * the removed value briefly, until the value's owner removes it again.
 */
final class Tombstones {
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Tombstone(Entry entry, long expiryNanos) {}

    private final ArrayDeque<Tombstone> oldestFirst = new ArrayDeque<>();

    void add(Entry entry, long nowNanos) {
        oldestFirst.add(new Tombstone(entry, nowNanos + KEPT_NANOS));
    }

    /** Removes and returns the oldest tombstone if it has expired; otherwise returns null. */
    @Nullable
    Entry pollExpired(long nowNanos) {
        return nextWakeNanos() <= nowNanos ? oldestFirst.remove().entry() : null;
    }

    long nextWakeNanos() {
        return oldestFirst.isEmpty()
                ? TreeProtocol.NEVER
                : oldestFirst.element().expiryNanos();
    }
}
