package dev.banyan.tree.latency;

import java.util.Arrays;

/**
 * Estimates the round-trip time to one peer as the minimum of the last few samples. Queues and busy hosts can only
 * increase a sample, so the minimum is closest to the propagation delay, and a short window still tracks route changes.
 * Not thread-safe.
 */
public final class RttEstimate {
    private static final long[] NO_SAMPLES = {};

    private final int window;
    /** A growing ring buffer. It is allocated at the second sample, because most peers are measured only once. */
    private long[] samples = NO_SAMPLES;

    private int count;
    private int nextIndex;
    private long minNanos;

    /**
     * Creates an estimate without samples.
     *
     * @param window the number of recent samples to consider; at least 1
     */
    public RttEstimate(int window) {
        if (window < 1) {
            throw new IllegalArgumentException("the window of an RTT estimate must be at least 1: " + window);
        }
        this.window = window;
    }

    /** Adds a sample; {@code rttNanos} must be positive. */
    public void add(long rttNanos) {
        if (rttNanos <= 0) {
            throw new IllegalArgumentException("a round trip time must be positive: " + rttNanos + " ns");
        }
        if (count == 0) {
            count = 1;
            nextIndex = 1 % window;
            minNanos = rttNanos;
            return;
        }
        growBufferIfNeeded();
        boolean evictsMinimum = count == window && samples[nextIndex] == minNanos;
        samples[nextIndex] = rttNanos;
        nextIndex = nextIndex + 1 == window ? 0 : nextIndex + 1;
        count = Math.min(count + 1, window);
        if (rttNanos <= minNanos) {
            minNanos = rttNanos;
        } else if (evictsMinimum) {
            minNanos = smallestSample();
        }
    }

    private void growBufferIfNeeded() {
        if (samples.length == 0) {
            samples = new long[Math.min(window, 2)];
            samples[0] = minNanos;
        } else if (nextIndex == samples.length) {
            samples = Arrays.copyOf(samples, Math.min(window, 2 * nextIndex));
        }
    }

    private long smallestSample() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < count; i++) {
            least = Math.min(least, samples[i]);
        }
        return least;
    }

    /** Whether there is a sample at all. */
    public boolean isKnown() {
        return count > 0;
    }

    /** The smallest of the last samples in nanoseconds; 0 while none is known. */
    public long minNanos() {
        return minNanos;
    }
}
