package dev.banyan.overlay.engine.bulk;

import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Caches the recently verified or read chunks of one transfer as long as a neighbour still needs them. They are kept as
 * encoded frames, so relaying them costs neither a copy nor a read. Other chunks are read from the file. Used on the
 * transfer's event loop only.
 *
 * <p>The oldest chunk is evicted if no neighbour needs it, even if the cache has room. Its buffer can then be reused
 * for another chunk while that memory is still in the CPU caches.
 */
final class HotChunks {
    private final HotBudget budget;
    private final IntPredicate isNeeded;
    private final Map<Integer, ByteBuf> frames = new LinkedHashMap<>();
    /** The compressed forms of some of {@link #frames}. */
    private final Map<Integer, ByteBuf> compressed = new HashMap<>();

    private long heldBytes;
    private boolean closed;

    /**
     * Creates a cache; {@code isNeeded} tests, by chunk index, whether a neighbour still needs the chunk from this node.
     */
    HotChunks(HotBudget budget, IntPredicate isNeeded) {
        this.budget = budget;
        this.isNeeded = isNeeded;
        budget.registerTransfer();
    }

    /**
     * Retains and caches a frame, if the budget allows. First evicts the oldest chunks that are no longer needed, and
     * more if necessary to make room.
     */
    void put(int index, ByteBuf frame) {
        evictUnneeded();
        int bytes = frame.readableBytes();
        if (closed || frames.containsKey(index) || bytes > budget.shareBytes()) {
            return;
        }
        evictDownTo(budget.shareBytes() - bytes);
        while (!budget.tryReserve(bytes)) {
            if (frames.isEmpty()) {
                return; // Other transfers temporarily exceed their shares of the budget.
            }
            evictOldest();
        }
        frames.put(index, frame.retain());
        heldBytes += bytes;
    }

    /** Returns the frame of a chunk without retaining it; null if the chunk is not cached. */
    @Nullable
    ByteBuf get(int index) {
        return frames.get(index);
    }

    /** Retains the compressed form of a cached chunk until that chunk is evicted, if the budget allows. */
    void putCompressed(int index, ByteBuf frame) {
        if (!frames.containsKey(index) || compressed.containsKey(index)) {
            return;
        }
        int bytes = frame.readableBytes();
        evictDownTo(Math.max(0, budget.shareBytes() - bytes));
        if (frames.containsKey(index) && budget.tryReserve(bytes)) {
            compressed.put(index, frame.retain());
            heldBytes += bytes;
        }
    }

    @Nullable
    ByteBuf getCompressed(int index) {
        return compressed.get(index);
    }

    /** Evicts the oldest chunks that no neighbour needs, and any that exceed this transfer's share of the budget. */
    void trim() {
        evictUnneeded();
        evictDownTo(budget.shareBytes());
    }

    /** Releases all chunks. Nothing is cached afterwards. */
    void close() {
        if (!closed) {
            closed = true;
            evictDownTo(0);
            budget.unregisterTransfer();
        }
    }

    /**
     * Evicts the oldest chunks, and stops at the first chunk that a neighbour still needs. Neighbours receive the
     * chunks roughly in the order in which the chunks were cached, so later chunks are probably needed too.
     */
    private void evictUnneeded() {
        while (!frames.isEmpty() && !isNeeded.test(frames.keySet().iterator().next())) {
            evictOldest();
        }
    }

    private void evictDownTo(long bytes) {
        while (heldBytes > bytes) {
            evictOldest();
        }
    }

    private void evictOldest() {
        int oldest = frames.keySet().iterator().next();
        release(frames.remove(oldest));
        release(compressed.remove(oldest));
    }

    private void release(@Nullable ByteBuf frame) {
        if (frame == null) {
            return;
        }
        int bytes = frame.readableBytes();
        heldBytes -= bytes;
        budget.release(bytes);
        frame.release();
    }
}
