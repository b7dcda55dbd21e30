package dev.banyan.overlay.topicstore;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clock from which a store takes its stamps and revisions, in microseconds since 1970. It advances with the monotonic clock, and jumps forward to the wall
 * clock and to the clocks of other stores. Stores that exchange their clocks therefore stay in step, however their wall clocks differ. Thread-safe.
 */
final class StoreClock {

    /** Bounds what a peer can claim, so that the clock cannot overflow. */
    private static final long LEAD_MICROS_MAX = TimeUnit.DAYS.toMicros(1000 * 365L);

    private final LongSupplier nanoClock;
    private final LongSupplier millisClock;
    private long baseMicros;
    private long baseNanos;
    private long lastMicros;

    StoreClock(LongSupplier nanoClock, LongSupplier millisClock) {
        this.nanoClock = nanoClock;
        this.millisClock = millisClock;
        this.baseNanos = nanoClock.getAsLong();
    }

    /** Returns a time above all that it has returned or observed. */
    synchronized long next() {
        observe(wallMicros());
        lastMicros = Math.max(lastMicros + 1, runningMicros());
        return lastMicros;
    }

    /** Makes all later results of {@link #next} exceed a time. */
    synchronized void observe(long micros) {
        long accepted = Math.min(micros, wallMicros() + LEAD_MICROS_MAX);
        if (accepted > runningMicros()) {
            baseMicros = accepted;
            baseNanos = nanoClock.getAsLong();
        }
        lastMicros = Math.max(lastMicros, accepted);
    }

    long wallMicros() {
        return TimeUnit.MILLISECONDS.toMicros(millisClock.getAsLong());
    }

    private long runningMicros() {
        return baseMicros + TimeUnit.NANOSECONDS.toMicros(nanoClock.getAsLong() - baseNanos);
    }
}
