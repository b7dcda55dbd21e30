package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A memory limit for state entries. One budget covers the member table, and another all other entries. Once there is
 * room for an entry that was refused, the budget triggers a retry: a round of anti-entropy ({@link Reconciler}), which
 * fetches the entry from a neighbour again.
 */
final class EntryBudget {
    /** The minimum time between retries. Without it, a value of fluctuating size would cause constant retries. */
    private static final long RETRY_INTERVAL_NANOS = 10_000_000_000L;

    private static final int NONE = Integer.MAX_VALUE;

    final long limitBytes;
    private final LongSupplier usedBytes;
    /** The size of the smallest entry that was refused since the last retry. */
    private int smallestRefusedBytes = NONE;

    private long nextRetryNanos;

    EntryBudget(long limitBytes, LongSupplier usedBytes) {
        this.limitBytes = limitBytes;
        this.usedBytes = usedBytes;
    }

    /** @param replaced the version that {@code entry} would replace, if any */
    boolean hasRoomFor(Entry entry, @Nullable Entry replaced) {
        long additionalBytes = (long) entry.bytes() - (replaced == null ? 0 : replaced.bytes());
        return additionalBytes <= 0 || additionalBytes <= freeBytes();
    }

    long freeBytes() {
        return limitBytes - usedBytes.getAsLong();
    }

    void recordRefusal(Entry entry) {
        smallestRefusedBytes = Math.min(smallestRefusedBytes, entry.bytes());
    }

    /** Returns whether a retry is due. If so, forgets the refusals and starts the interval until the next retry. */
    boolean takeRetry(long nowNanos) {
        if (nextWakeNanos() > nowNanos) {
            return false;
        }
        smallestRefusedBytes = NONE;
        nextRetryNanos = nowNanos + RETRY_INTERVAL_NANOS;
        return true;
    }

    long nextWakeNanos() {
        return smallestRefusedBytes != NONE && smallestRefusedBytes <= freeBytes()
                ? nextRetryNanos
                : TreeProtocol.NEVER;
    }
}
