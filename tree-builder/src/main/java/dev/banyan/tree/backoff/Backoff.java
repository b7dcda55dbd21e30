package dev.banyan.tree.backoff;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * A sequence of delays that double up to a maximum. Immutable: the caller keeps the attempt number or the previous
 * delay, and may apply {@link #jittered}. Arguments outside their ranges throw {@link IllegalArgumentException}.
 *
 * @param firstNanos the first delay; positive, and reduced to {@code maxNanos} if it is longer
 * @param maxNanos the longest delay; positive
 */
public record Backoff(long firstNanos, long maxNanos) {
    /** Validates the delays. */
    public Backoff {
        if (firstNanos <= 0 || maxNanos <= 0) {
            throw new IllegalArgumentException(
                    "delays must be positive, were " + firstNanos + " and " + maxNanos + " ns");
        }
        firstNanos = Math.min(firstNanos, maxNanos);
    }

    /** Returns the sequence from {@code first} to {@code max}. */
    public static Backoff of(Duration first, Duration max) {
        return new Backoff(first.toNanos(), max.toNanos());
    }

    /** Returns the delay at a position in the sequence, counted from 0. */
    public long delayNanos(int attempt) {
        return Math.min(maxNanos, doubled(firstNanos, attempt));
    }

    /** Returns the delay that follows {@code previousNanos}, or the first delay if that is 0. */
    public long nextNanos(long previousNanos) {
        return previousNanos == 0 ? firstNanos : Math.min(maxNanos, doubled(previousNanos, 1));
    }

    /** Returns a random delay between half of {@code nanos} and all of it. */
    public static long jittered(long nanos, RandomGenerator random) {
        return nanos / 2 + random.nextLong(nanos / 2 + 1);
    }

    /**
     * Doubles a delay repeatedly, for callers whose base delay varies or that need no maximum.
     *
     * @param nanos not negative
     * @param times not negative
     * @return nanoseconds; {@link Long#MAX_VALUE} on overflow
     */
    public static long doubled(long nanos, int times) {
        if (nanos < 0 || times < 0) {
            throw new IllegalArgumentException("cannot double " + nanos + " ns " + times + " times");
        }
        return nanos == 0 || times < Long.numberOfLeadingZeros(nanos) ? nanos << times : Long.MAX_VALUE;
    }
}
