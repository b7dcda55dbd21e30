package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.topic.signing.TopicRules;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The hybrid logical clock of a store's stamps and revisions, in microseconds since 1970. It advances with the monotonic clock, and jumps forward to the wall
 * clock and to the clocks of other stores. Stores that exchange their clocks therefore stay in step, however their wall clocks differ. Thread-safe.
 */
final class StoreClock {

    /** How far a peer's claimed time may exceed the wall clock, so that this clock cannot overflow. */
    private static final long LEAD_MICROS_MAX = TimeUnit.DAYS.toMicros(1000 * 365L);

    /**
     * How far an unsigned claim may exceed the trusted time. Signed times arrive with a delay, so without this margin
     * publishers could not raise this clock to another store's current time.
     */
    static final Duration UNSIGNED_LEAD = Duration.ofSeconds(1);

    private final class MonotonicTime {
        private long baseMicros;
        private long baseNanos = nanoClock.getAsLong();

        long micros() {
            return baseMicros + TimeUnit.NANOSECONDS.toMicros(nanoClock.getAsLong() - baseNanos);
        }

        void raise(long micros) {
            if (micros > micros()) {
                baseMicros = micros;
                baseNanos = nanoClock.getAsLong();
            }
        }
    }

    private final LongSupplier nanoClock;
    private final LongSupplier millisClock;
    private final long claimLeadMicrosMax;
    private final MonotonicTime currentTime;
    private final MonotonicTime trustedTime;
    private long lastMicros;

    StoreClock(LongSupplier nanoClock, LongSupplier millisClock) {
        this(nanoClock, millisClock, LEAD_MICROS_MAX);
    }

    private StoreClock(LongSupplier nanoClock, LongSupplier millisClock, long claimLeadMicrosMax) {
        this.nanoClock = nanoClock;
        this.millisClock = millisClock;
        this.claimLeadMicrosMax = claimLeadMicrosMax;
        this.currentTime = new MonotonicTime();
        this.trustedTime = new MonotonicTime();
    }

    /**
     * Returns the clock of a node's store. Any member can claim a time, and a store whose clock is ahead of the others'
     * can reorder messages and widen a purge. A store of topics with listed stores therefore accepts claims only up to
     * {@link #UNSIGNED_LEAD} beyond its {@link #trustedTime}. If it also has topics that any node may store, the limit
     * is the permitted clock skew, to keep in step with unlisted stores.
     */
    static StoreClock of(StoreHost host) {
        TopicRules stores = host.permissions().stores();
        List<String> keys = host.settings().patternKeys();
        if (keys.stream().noneMatch(stores::restricts)) {
            return new StoreClock(host.nanoClock(), host.millisClock());
        }
        Duration lead = keys.stream().allMatch(stores::restrictsAll)
                ? UNSIGNED_LEAD
                : host.permissions().clockSkew();
        return new StoreClock(host.nanoClock(), host.millisClock(), micros(lead));
    }

    private static long micros(Duration lead) {
        return Math.min(TimeUnit.MICROSECONDS.convert(lead), LEAD_MICROS_MAX);
    }

    /** Returns a time above every time that this clock has returned or accepted. */
    synchronized long next() {
        observeTrusted(wallMicros());
        lastMicros = Math.max(lastMicros + 1, currentTime.micros());
        return lastMicros;
    }

    /**
     * Returns the time according to only the wall clock and the signed times of listed stores. Stores sign this time
     * rather than {@link #next}, so that an unsigned claim cannot become trusted and raise the limit for later claims.
     */
    synchronized long trustedTime() {
        observeTrusted(wallMicros());
        return trustedTime.micros();
    }

    /** Makes all later results of {@link #next} exceed a time that some member claims, within the limit described at {@link #of}. */
    void observe(long micros) {
        observe(micros, Duration.ZERO);
    }

    /** As {@link #observe(long)}, but always accepts a time up to {@code lead} beyond {@link #trustedTime}. */
    synchronized void observe(long micros, Duration lead) {
        raise(Math.min(micros, trustedTime() + Math.max(claimLeadMicrosMax, micros(lead))));
    }

    /** As {@link #observe(long)} without that limit, for a time from this node or a listed store. Also raises {@link #trustedTime}. */
    synchronized void observeTrusted(long micros) {
        trustedTime.raise(raise(micros));
    }

    private long raise(long micros) {
        long accepted = Math.min(micros, wallMicros() + LEAD_MICROS_MAX);
        currentTime.raise(accepted);
        lastMicros = Math.max(lastMicros, accepted);
        return accepted;
    }

    long wallMicros() {
        return TimeUnit.MILLISECONDS.toMicros(millisClock.getAsLong());
    }
}
