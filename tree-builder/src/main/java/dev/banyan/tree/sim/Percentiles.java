package dev.banyan.tree.sim;

import java.util.Arrays;

/**
 * Exact percentiles by nearest rank. The p-th percentile of n values is the ceil(p/100 * n)-th smallest, or the
 * smallest if p is 0. It is therefore always one of the values. Immutable.
 */
public final class Percentiles {
    private final double[] sorted;

    private Percentiles(double[] sorted) {
        this.sorted = sorted;
    }

    /** Returns the percentiles of a copy of the values, none of which may be NaN. */
    public static Percentiles of(double... values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        if (sorted.length > 0 && Double.isNaN(sorted[sorted.length - 1])) {
            throw new IllegalArgumentException("values must not be NaN");
        }
        return new Percentiles(sorted);
    }

    /**
     * Returns a percentile by the nearest-rank method.
     *
     * @param percent 0 (the smallest) to 100 (the largest)
     * @throws IllegalStateException if there are no values
     */
    public double at(double percent) {
        if (!(percent >= 0 && percent <= 100)) {
            throw new IllegalArgumentException("percent must be between 0 and 100, was " + percent);
        }
        requireValues();
        // Multiply first, so that a rounding error in percent / 100 cannot raise the rank by one.
        int rank = (int) Math.ceil(percent * sorted.length / 100);
        return sorted[Math.max(rank, 1) - 1];
    }

    /** The arithmetic mean, summed from the smallest to the largest. */
    public double mean() {
        requireValues();
        double sum = 0;
        for (double value : sorted) {
            sum += value;
        }
        return sum / sorted.length;
    }

    /** The largest value. */
    public double max() {
        requireValues();
        return sorted[sorted.length - 1];
    }

    private void requireValues() {
        if (sorted.length == 0) {
            throw new IllegalStateException("cannot compute a percentile of an empty list");
        }
    }
}
