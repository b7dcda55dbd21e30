package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The memory limit of a class of entries. Neighbours still have the entries that did not fit, so digests are compared again when memory is free. */
final class Budget {
    /** Limits the comparisons that a value of fluctuating size causes. */
    private static final long COMPARE_EVERY_NANOS = 10_000_000_000L;

    private static final int NONE = Integer.MAX_VALUE;

    final long limitBytes;
    private final LongSupplier usedBytes;
    /** The size of the smallest entry that was refused since the last comparison. */
    private int leastRefusedBytes = NONE;

    private long nextRetryNanos;

    Budget(long limitBytes, LongSupplier usedBytes) {
        this.limitBytes = limitBytes;
        this.usedBytes = usedBytes;
    }

    /** @param before the version that {@code entry} would replace, if any */
    boolean hasRoomFor(Entry entry, @Nullable Entry before) {
        long more = (long) entry.bytes() - (before == null ? 0 : before.bytes());
        return more <= 0 || more <= freeBytes();
    }

    long freeBytes() {
        return limitBytes - usedBytes.getAsLong();
    }

    void refused(Entry entry) {
        leastRefusedBytes = Math.min(leastRefusedBytes, entry.bytes());
    }

    /** Returns true once when memory has become free for a refused entry. */
    boolean takeRetry(long nowNanos) {
        if (nextWakeNanos() > nowNanos) {
            return false;
        }
        leastRefusedBytes = NONE;
        nextRetryNanos = nowNanos + COMPARE_EVERY_NANOS;
        return true;
    }

    long nextWakeNanos() {
        return leastRefusedBytes != NONE && leastRefusedBytes <= freeBytes() ? nextRetryNanos : TreeProtocol.NEVER;
    }
}
