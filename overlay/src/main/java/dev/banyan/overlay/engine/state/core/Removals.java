package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Entries that say that a value was removed, which keep members from taking the old one again. They go after a while, or tables that nobody uses any
 * more would take room for ever. Whoever was cut off for longer brings the old value back for a moment, until its owner removes it anew.
 */
final class Removals {
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Removal(Entry entry, long endsNanos) {}

    private final ArrayDeque<Removal> removals = new ArrayDeque<>();

    void add(Entry entry, long nowNanos) {
        removals.add(new Removal(entry, nowNanos + KEPT_NANOS));
    }

    /** The next one whose time is over; null if there is none. */
    @Nullable
    Entry takeOver(long nowNanos) {
        return nextWakeNanos() <= nowNanos ? removals.remove().entry() : null;
    }

    long nextWakeNanos() {
        return removals.isEmpty() ? TreeProtocol.NEVER : removals.element().endsNanos();
    }
}
