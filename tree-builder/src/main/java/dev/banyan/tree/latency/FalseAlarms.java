package dev.banyan.tree.latency;

import java.time.Duration;

/**
 * A timeout multiplier that adapts to false alarms of a failure detector. A neighbour that responds after it was
 * considered lost needs a longer timeout, as is common on machines that are short of CPU time. Each false alarm doubles
 * the multiplier, up to {@value #FACTOR_MAX}, and a minute without a false alarm resets it. Not thread-safe.
 */
public final class FalseAlarms {
    /** The maximum of {@link #factor}. */
    public static final int FACTOR_MAX = 4;

    static final Duration RESET_AFTER = Duration.ofMinutes(1);

    private int factor = 1;
    private long lastAlarmNanos;

    /** Records a false alarm, or another sign that timeouts are too short, such as a stall or a late response. */
    public void add(long nowNanos) {
        factor = Math.min(FACTOR_MAX, 2 * factor);
        lastAlarmNanos = nowNanos;
    }

    /** Resets the multiplier if a minute has passed since the last false alarm. Call this periodically, with a monotonic time. */
    public void resetIfQuiet(long nowNanos) {
        if (factor > 1 && nowNanos - lastAlarmNanos >= RESET_AFTER.toNanos()) {
            factor = 1;
        }
    }

    /** Returns the timeout multiplier; 1 to {@value #FACTOR_MAX}. */
    public int factor() {
        return factor;
    }
}
