package dev.banyan.bench.live;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.ToDoubleFunction;

/**
 * The median and range of repeated measurements. The median of an even number of runs is the mean of the middle two.
 */
public record Summary(double median, double min, double max, int runs) {
    /**
     * Summarizes measurements.
     *
     * @throws IllegalArgumentException if there are none, or one is not finite
     */
    public static Summary of(Collection<Double> values) {
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        if (sorted.length == 0) {
            throw new IllegalArgumentException("nothing was measured");
        }
        if (Arrays.stream(sorted).anyMatch(value -> !Double.isFinite(value))) {
            throw new IllegalArgumentException("invalid measurements: " + values);
        }
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Summary(median, sorted[0], sorted[sorted.length - 1], sorted.length);
    }

    /** Summarizes one figure of each item, rounded to a number of decimal places. */
    public static <T> Summary of(Collection<T> items, ToDoubleFunction<T> figure, int digits) {
        return of(items.stream().map(figure::applyAsDouble).toList()).rounded(digits);
    }

    /** Rounds the figures to a number of decimal places. */
    public Summary rounded(int digits) {
        return new Summary(round(median, digits), round(min, digits), round(max, digits), runs);
    }

    /** Rounds a value to a number of decimal places. */
    public static double round(double value, int digits) {
        double scale = Math.pow(10, digits);
        return Math.round(value * scale) / scale;
    }
}
