package dev.banyan.overlay.node.time;

import java.util.function.LongSupplier;

/**
 * Derives a clock and an overload signal from how late an event loop runs a periodic tick. The clock advances until a
 * tick is overdue, and then stops until that tick has run. On a loop with a backlog, all timeouts and retries therefore
 * slow down together.
 *
 * <p>One thread at a time ticks; any thread reads. Arguments are in nanoseconds of a monotonic clock that never stops.
 */
final class LoopProgress {
    /** The derived clock stops at the monotonic time {@code stopsAtNanos}, and lags by the sum of its pauses. */
    private record State(long stopsAtNanos, RunningClock.Pauses pauses) {}

    private final long toleranceNanos;
    private final Starvation starvation;
    private volatile State state;
    private long dueNanos;

    /** @param toleranceNanos how late a tick may be before the clock stops */
    LoopProgress(long nowNanos, long toleranceNanos) {
        this.toleranceNanos = toleranceNanos;
        this.dueNanos = nowNanos;
        this.starvation = new Starvation(nowNanos);
        this.state = new State(nowNanos + toleranceNanos, new RunningClock.Pauses(0, 0));
    }

    /** Returns the derived clock's time, which never decreases. */
    long time(LongSupplier monotonicClock) {
        while (true) {
            State snapshot = state;
            long nowNanos = monotonicClock.getAsLong();
            if (isCurrent(snapshot)) {
                return Math.min(nowNanos, snapshot.stopsAtNanos())
                        - snapshot.pauses().nanos();
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // asks whether a tick has replaced the state
    private boolean isCurrent(State snapshot) {
        return state == snapshot;
    }

    /** Records a tick, and returns for how many nanoseconds the clock had stopped. The next tick is due after {@code periodNanos}. */
    long tick(long nowNanos, long periodNanos) {
        State snapshot = state;
        long stoppedNanos = Math.max(0, nowNanos - snapshot.stopsAtNanos());
        RunningClock.Pauses pauses = stoppedNanos == 0
                ? snapshot.pauses()
                : new RunningClock.Pauses(
                        snapshot.pauses().count() + 1, snapshot.pauses().nanos() + stoppedNanos);
        state = new State(Math.max(snapshot.stopsAtNanos(), nowNanos + periodNanos + toleranceNanos), pauses);
        starvation.recordTick(nowNanos, dueNanos);
        dueNanos = nowNanos + periodNanos;
        return stoppedNanos;
    }

    boolean isStarved() {
        return starvation.isStarved();
    }

    RunningClock.Pauses pauses() {
        return state.pauses();
    }
}
