package dev.banyan.overlay.files.fetch.core;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Holds back the fastest reader of a file that exceeds the cache, so that slower members (followers) need no download of their own. The
 * reader evicts a segment (a byte range of the file) only once that segment has reached as many members as the previous segment did. Times
 * are monotonic. Not thread-safe.
 */
public final class SegmentPacer {
    /** The longest wait for one segment, which is below the read timeouts of clients. A slower member is left behind. */
    static final long WAIT_MAX_NANOS = Duration.ofSeconds(5).toNanos();

    private int followerCount = 1;
    private OptionalLong deadlineNanos;

    /** Times the first wait from the reader's start, so that a reader without followers is rarely delayed. */
    public SegmentPacer(long startNanos) {
        this.deadlineNanos = OptionalLong.of(startNanos + WAIT_MAX_NANOS);
    }

    /**
     * Returns whether the oldest segment must be kept. After a result of false, the next call concerns the next segment.
     *
     * @param deliveries the number of members that have received the segment; empty if another node is its source
     */
    public boolean mustWait(long nowNanos, OptionalInt deliveries) {
        if (deliveries.isEmpty()) {
            // The segment's source is another reader. Reset the deadline, so that the next wait is a full one.
            deadlineNanos = OptionalLong.empty();
            return false;
        }
        long deadline = deadlineNanos.orElse(nowNanos + WAIT_MAX_NANOS);
        boolean waits = deliveries.getAsInt() < followerCount && nowNanos - deadline < 0;
        deadlineNanos = waits ? OptionalLong.of(deadline) : OptionalLong.empty();
        followerCount = waits ? followerCount : deliveries.getAsInt();
        return waits;
    }
}
