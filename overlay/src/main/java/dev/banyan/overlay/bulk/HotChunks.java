package dev.banyan.overlay.bulk;

import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The most recently verified chunks of one transfer that a neighbour is yet to get, as the frames they travel in, so that relaying them
 * costs neither a copy nor a read. Whatever is not here is read from the file. Used on the transfer's event loop only.
 *
 * <p>What nobody waits for goes though there may be room: memory that is used again at once is still in the processor's caches.
 */
final class HotChunks {
    private final HotBudget budget;
    private final IntPredicate owed;
    private final Map<Integer, ByteBuf> frames = new LinkedHashMap<>();
    /** The compressed forms of some of {@link #frames}. */
    private final Map<Integer, ByteBuf> compressed = new HashMap<>();

    private long heldBytes;
    private boolean closed;

    /** @param owed whether a neighbour is yet to get a chunk */
    HotChunks(HotBudget budget, IntPredicate owed) {
        this.budget = budget;
        this.owed = owed;
        budget.enter();
    }

    /** Keeps a frame, with a reference of its own, if the budget allows; the oldest ones make room, and go if nobody waits for them. */
    void put(int index, ByteBuf frame) {
        evictSettled();
        int bytes = frame.readableBytes();
        if (closed || frames.containsKey(index) || bytes > budget.shareBytes()) {
            return;
        }
        evictTo(budget.shareBytes() - bytes);
        while (!budget.reserve(bytes)) {
            if (frames.isEmpty()) {
                return; // Others hold more than their share for a moment.
            }
            evictOldest();
        }
        frames.put(index, frame.retain());
        heldBytes += bytes;
    }

    /** The frame of a chunk, without a new reference; {@code null} when it is not held. */
    @Nullable
    ByteBuf get(int index) {
        return frames.get(index);
    }

    /** Keeps the compressed form of a held chunk for as long as the chunk, with a reference of its own, if the budget allows. */
    void putCompressed(int index, ByteBuf frame) {
        if (!frames.containsKey(index) || compressed.containsKey(index)) {
            return;
        }
        int bytes = frame.readableBytes();
        evictTo(Math.max(0, budget.shareBytes() - bytes));
        if (frames.containsKey(index) && budget.reserve(bytes)) {
            compressed.put(index, frame.retain());
            heldBytes += bytes;
        }
    }

    /** As {@link #get}, for the compressed form. */
    @Nullable
    ByteBuf getCompressed(int index) {
        return compressed.get(index);
    }

    /** Gives up what nobody waits for and what is above the share of this transfer. */
    void trim() {
        evictSettled();
        evictTo(budget.shareBytes());
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Releases everything; nothing is kept afterwards. */
    void close() {
        if (!closed) {
            closed = true;
            evictTo(0);
            budget.leave();
        }
    }

    /** Up to the first that somebody waits for: neighbours get chunks in about this order. */
    private void evictSettled() {
        while (!frames.isEmpty() && !owed.test(frames.keySet().iterator().next())) {
            evictOldest();
        }
    }

    private void evictTo(long bytes) {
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
        budget.giveBack(bytes);
        frame.release();
    }
}
