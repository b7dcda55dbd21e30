package dev.banyan.overlay.node.time;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Derives a clock and an overload signal from how late an event loop runs a periodic tick. Each tick lets the clock advance until the next one is
 * overdue; then the clock stops until that tick has run. On a loop with a backlog, all timeouts and retries therefore slow down together.
 *
 * <p>One thread at a time ticks; any thread reads. Arguments are in nanoseconds of a monotonic clock that never stops.
 */
final class LoopProgress {
    /** The loop is starved while its ticks are this late on average. */
    private static final long STARVED_LAG_NANOS = Duration.ofMillis(80).toNanos();

    /** With this cap and weight, a single pause does not count as starvation. */
    private static final long LAG_CAP_NANOS = Duration.ofMillis(250).toNanos();

    private static final int LAG_WEIGHT = 4;

    /** How long starvation outlasts its last evidence. It doubles whenever starvation returns soon, because doing less may be what ended it. */
    private static final long HOLD_MIN_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long HOLD_MAX_NANOS = Duration.ofSeconds(80).toNanos();

    /** The clock runs until {@code stopsNanos}, and is behind by the time of the pauses. */
    private record State(long stopsNanos, RunningClock.Pauses pauses) {}

    private final long toleranceNanos;
    private volatile State state;
    private volatile boolean starved;
    private long dueNanos;
    private long meanLagNanos;
    private long holdNanos = HOLD_MIN_NANOS;
    private long calmFromNanos;

    /** @param toleranceNanos how late a tick may be before the clock stops */
    LoopProgress(long nowNanos, long toleranceNanos) {
        this.toleranceNanos = toleranceNanos;
        this.dueNanos = nowNanos;
        this.calmFromNanos = nowNanos - HOLD_MAX_NANOS;
        this.state = new State(nowNanos + toleranceNanos, new RunningClock.Pauses(0, 0));
    }

    /** Returns the clock's time, which never decreases. */
    long time(LongSupplier source) {
        while (true) {
            State known = state;
            long nowNanos = source.getAsLong();
            if (isCurrent(known)) {
                return Math.min(nowNanos, known.stopsNanos()) - known.pauses().nanos();
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // asks whether a tick has replaced it
    private boolean isCurrent(State known) {
        return state == known;
    }

    /** Records a tick, and returns for how many nanoseconds the clock had stopped. The next tick is due after {@code periodNanos}. */
    long tick(long nowNanos, long periodNanos) {
        State known = state;
        long stoppedNanos = Math.max(0, nowNanos - known.stopsNanos());
        RunningClock.Pauses pauses = stoppedNanos == 0
                ? known.pauses()
                : new RunningClock.Pauses(
                        known.pauses().count() + 1, known.pauses().nanos() + stoppedNanos);
        state = new State(Math.max(known.stopsNanos(), nowNanos + periodNanos + toleranceNanos), pauses);
        judge(nowNanos, Math.max(0, nowNanos - dueNanos));
        dueNanos = nowNanos + periodNanos;
        return stoppedNanos;
    }

    private void judge(long nowNanos, long lagNanos) {
        meanLagNanos += (Math.min(lagNanos, LAG_CAP_NANOS) - meanLagNanos) / LAG_WEIGHT;
        if (meanLagNanos >= STARVED_LAG_NANOS) {
            if (!starved) {
                boolean relapse = nowNanos - calmFromNanos < HOLD_MAX_NANOS;
                holdNanos = relapse ? Math.min(HOLD_MAX_NANOS, 2 * holdNanos) : HOLD_MIN_NANOS;
            }
            calmFromNanos = nowNanos + holdNanos;
        }
        starved = nowNanos < calmFromNanos;
    }

    boolean isStarved() {
        return starved;
    }

    RunningClock.Pauses pauses() {
        return state.pauses();
    }
}
