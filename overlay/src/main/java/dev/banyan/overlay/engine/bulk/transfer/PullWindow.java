package dev.banyan.overlay.engine.bulk.transfer;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The outstanding pulls of this node on one link. The limit on their number grows while the peer delivers the chunks, and shrinks
 * when the peer declines a pull.
 */
final class PullWindow {
    /** The maximum number of outstanding pulls on a link. This node disconnects a peer that queues more than twice as many. */
    static final int SIZE_MAX = 256;

    private static final int INITIAL_SIZE = 2;

    /** The window does not grow for this long after a decline. */
    private static final long GROWTH_PAUSE_NANOS = 1_000_000_000;

    /** Maps each outstanding chunk to the time at which it was pulled, oldest first. */
    final Map<Integer, Long> outstanding = new LinkedHashMap<>();

    /** The moving average of the time from sending a pull to receiving its chunk; 0 before the first. */
    long latencyNanos;

    private int size = INITIAL_SIZE;
    private int pushedCount;
    private long pushPeriodEndNanos = Long.MIN_VALUE;
    private long mayGrowFromNanos = Long.MIN_VALUE;

    int freeSlots() {
        return size - outstanding.size();
    }

    /** When the oldest outstanding chunk was pulled; {@link Long#MAX_VALUE} if there is none. */
    long oldestPullNanos() {
        return outstanding.isEmpty()
                ? Long.MAX_VALUE
                : outstanding.values().iterator().next();
    }

    /** Records the arrival of a chunk, which may resize the window, and returns whether the chunk was pulled. */
    boolean recordArrival(int index, long nowNanos) {
        Long pulledNanos = outstanding.isEmpty() ? null : outstanding.remove(index);
        if (pulledNanos == null) {
            recordPush(nowNanos);
            return false;
        }
        latencyNanos += (nowNanos - pulledNanos - latencyNanos) / (latencyNanos == 0 ? 1 : 4);
        if (nowNanos >= mayGrowFromNanos && 2 * (outstanding.size() + 1) > size) {
            size = Math.min(SIZE_MAX, size + 1);
        }
        return true;
    }

    /**
     * Records a chunk that the peer sent without a pull. While no pull is outstanding and no pulled chunk has arrived
     * yet, the window is set to the number of such chunks that arrive within a period of {@link
     * LowPrioritySender#PULL_TIMEOUT_NANOS}. Pulls then begin at the rate that the link has already reached, and need
     * not ramp up on a path with a long round trip.
     */
    private void recordPush(long nowNanos) {
        if (latencyNanos == 0 && outstanding.isEmpty()) {
            if (nowNanos >= pushPeriodEndNanos) {
                size = Math.max(INITIAL_SIZE, pushedCount);
                pushedCount = 0;
                pushPeriodEndNanos = nowNanos + LowPrioritySender.PULL_TIMEOUT_NANOS;
            }
            pushedCount = Math.min(SIZE_MAX, pushedCount + 1);
            size = Math.max(size, pushedCount);
        }
    }

    /** Records a declined pull. Returns whether the pull was outstanding, in which case the window shrinks. */
    boolean recordDecline(int index, long nowNanos) {
        if (outstanding.remove(index) == null) {
            return false;
        }
        size = Math.max(1, Math.min(size - 1, outstanding.size() + 1));
        mayGrowFromNanos = nowNanos + GROWTH_PAUSE_NANOS;
        return true;
    }
}
