package dev.banyan.overlay.node.time;

import dev.banyan.tree.backoff.Backoff;
import java.time.Duration;

/**
 * Decides from the lateness of a periodic tick whether a node is persistently short of CPU time.
 *
 * <p>One thread at a time ticks; any thread reads. Times are from a monotonic clock that includes process pauses.
 */
final class Starvation {
    /** A node is starved while its ticks are at least this late on average. */
    private static final long STARVED_LAG_NANOS = Duration.ofMillis(80).toNanos();

    /** Caps each lag, whose weight in the average is 1/{@link #LAG_DIVISOR}, so that one pause is not starvation. */
    private static final long LAG_CAP_NANOS = Duration.ofMillis(250).toNanos();

    private static final int LAG_DIVISOR = 4;

    /**
     * How long a node still counts as starved after its mean lag has dropped. The time doubles after a quick relapse, because
     * a starved node does less work, which alone may have reduced the lag.
     */
    private static final Backoff HOLD = Backoff.of(Duration.ofSeconds(5), Duration.ofSeconds(80));

    private volatile boolean starved;
    private long meanLagNanos;
    private long holdNanos = HOLD.firstNanos();
    private long starvedUntilNanos;

    Starvation(long nowNanos) {
        this.starvedUntilNanos = nowNanos - HOLD.maxNanos();
    }

    void recordTick(long nowNanos, long dueNanos) {
        long lagNanos = Math.max(0, nowNanos - dueNanos);
        meanLagNanos += (Math.min(lagNanos, LAG_CAP_NANOS) - meanLagNanos) / LAG_DIVISOR;
        if (meanLagNanos >= STARVED_LAG_NANOS) {
            if (!starved) {
                boolean relapse = nowNanos - starvedUntilNanos < HOLD.maxNanos();
                holdNanos = relapse ? HOLD.nextNanos(holdNanos) : HOLD.firstNanos();
            }
            starvedUntilNanos = nowNanos + holdNanos;
        }
        starved = nowNanos < starvedUntilNanos;
    }

    boolean isStarved() {
        return starved;
    }
}
