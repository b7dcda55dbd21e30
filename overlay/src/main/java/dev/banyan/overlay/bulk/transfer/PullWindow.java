package dev.banyan.overlay.bulk.transfer;

import java.util.LinkedHashMap;
import java.util.Map;
/** The pulls that are outstanding on one link. Their number grows while the peer delivers, and shrinks when it declines. */
final class PullWindow {
    /** The most outstanding pulls of a link. A peer that sends more violates the protocol. */
    static final int SIZE_MAX = 256;

    /** The window does not grow for this long after a decline. */
    private static final long HOLD_NANOS = 1_000_000_000;

    /** When each chunk was pulled, oldest first. */
    final Map<Integer, Long> outstanding = new LinkedHashMap<>();

    /** The moving average of the time from a pull to its chunk. */
    long latencyNanos;

    private int size = 2;
    private long growsNanos = Long.MIN_VALUE;

    int room() {
        return size - outstanding.size();
    }

    int size() {
        return size;
    }

    /** Records a chunk, and returns whether it was pulled. */
    boolean delivered(int index, long nowNanos) {
        Long sinceNanos = outstanding.isEmpty() ? null : outstanding.remove(index);
        if (sinceNanos == null) {
            return false;
        }
        latencyNanos += (nowNanos - sinceNanos - latencyNanos) / (latencyNanos == 0 ? 1 : 4);
        if (nowNanos >= growsNanos && 2 * (outstanding.size() + 1) > size) {
            size = Math.min(SIZE_MAX, size + 1);
        }
        return true;
    }

    /** Records a decline, and returns whether the chunk was outstanding. */
    boolean declined(int index, long nowNanos) {
        size = Math.max(1, size - 1);
        growsNanos = nowNanos + HOLD_NANOS;
        return outstanding.remove(index) != null;
    }
}
