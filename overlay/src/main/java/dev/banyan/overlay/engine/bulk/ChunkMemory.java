package dev.banyan.overlay.engine.bulk;

import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory chunks of one transfer, as encoded frames. A received chunk is held until it has been written or, on a
 * pure relay, until the core releases it; the window bounds their number. Recently verified or read chunks are cached
 * in {@link HotChunks}, so that sending them needs no disk read. Used on the transfer's event loop only.
 */
final class ChunkMemory {
    private final Map<Integer, ByteBuf> held = new HashMap<>();
    final HotChunks cache;

    ChunkMemory(HotBudget budget, IntPredicate isNeededByNeighbour) {
        cache = new HotChunks(budget, isNeededByNeighbour);
    }

    /** Takes over the caller's reference to a chunk that is to be verified. */
    void hold(int index, ByteBuf frame) {
        ByteBuf previous = held.put(index, frame);
        if (previous != null) {
            previous.release();
            throw new IllegalStateException("chunk " + index + " is already in memory");
        }
    }

    void release(int index) {
        ByteBuf frame = held.remove(index);
        if (frame != null) {
            frame.release();
        }
    }

    /** Returns a chunk's frame without retaining it; null if it is only in the file. Call only for a verified chunk. */
    @Nullable
    ByteBuf find(int index) {
        ByteBuf frame = held.get(index);
        return frame != null ? frame : cache.get(index);
    }

    void close() {
        held.values().forEach(ByteBuf::release);
        held.clear();
        cache.close();
    }
}
