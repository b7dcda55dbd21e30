package dev.banyan.overlay.base.text;

import dev.banyan.tree.backoff.Backoff;
import java.time.Duration;

/**
 * Decides which occurrences of one condition are logged: the first, and then one per interval. The interval doubles up to an hour, and
 * starts over when the condition has not occurred for an hour. Not thread-safe.
 */
public final class WarningBackoff {
    private static final long INTERVAL_MAX_NANOS = Duration.ofHours(1).toNanos();

    private final long firstIntervalNanos;
    private boolean hasOccurred;
    private long lastOccurredNanos;
    private long lastLoggedNanos;
    private long intervalNanos;

    /** Creates a backoff whose first interval is one minute. */
    public WarningBackoff() {
        this(Duration.ofMinutes(1));
    }

    /** @param firstInterval the minimum time between the first and the second logged warning */
    public WarningBackoff(Duration firstInterval) {
        this.firstIntervalNanos = firstInterval.toNanos();
    }

    /** Returns the interval that follows the given interval, for callers that schedule their warnings themselves. */
    public static long nextIntervalNanos(long intervalNanos) {
        return intervalNanos >= INTERVAL_MAX_NANOS
                ? intervalNanos
                : Math.min(INTERVAL_MAX_NANOS, Backoff.doubled(intervalNanos, 1));
    }

    /** Records an occurrence at a monotonic time, and returns whether to log it. */
    public boolean shouldLog(long nowNanos) {
        boolean isFirst = !hasOccurred || nowNanos - lastOccurredNanos >= INTERVAL_MAX_NANOS;
        hasOccurred = true;
        lastOccurredNanos = nowNanos;
        if (!isFirst && nowNanos - lastLoggedNanos < intervalNanos) {
            return false;
        }
        intervalNanos = isFirst ? firstIntervalNanos : nextIntervalNanos(intervalNanos);
        lastLoggedNanos = nowNanos;
        return true;
    }
}
