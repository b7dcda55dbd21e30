package dev.banyan.overlay.engine.bulk;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that all transfers of one node together may use to cache recently used chunks ({@link HotChunks}), as
 * set by {@code banyan.bulk.hot-bytes}. Thread-safe.
 *
 * <p>Each transfer may hold an equal share. When another transfer starts, the shares shrink, and each transfer evicts
 * its excess when it next caches a chunk or trims its cache.
 */
public final class HotBudget {
    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();
    private final AtomicInteger transferCount = new AtomicInteger();

    /** Creates a budget; 0 disables the cache. */
    public HotBudget(long maxBytes) {
        if (maxBytes < 0) {
            throw new IllegalArgumentException("hot-bytes must not be negative: " + maxBytes);
        }
        this.maxBytes = maxBytes;
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** Bytes held now by all transfers; never above {@link #maxBytes}. */
    public long usedBytes() {
        return used.get();
    }

    void registerTransfer() {
        transferCount.incrementAndGet();
    }

    void unregisterTransfer() {
        transferCount.decrementAndGet();
    }

    /** The number of bytes that each transfer may currently hold. */
    long shareBytes() {
        return maxBytes / Math.max(1, transferCount.get());
    }

    boolean tryReserve(long bytes) {
        long before;
        do {
            before = used.get();
            if (before + bytes > maxBytes) {
                return false;
            }
        } while (!used.compareAndSet(before, before + bytes));
        return true;
    }

    void release(long bytes) {
        long after = used.addAndGet(-bytes);
        if (after < 0) {
            throw new IllegalStateException("more hot bytes released than reserved: " + after);
        }
    }
}
