package dev.banyan.tree.planned;

import dev.banyan.tree.forest.DelayFunction;
import dev.banyan.tree.latency.Coordinate;
import java.util.Arrays;

/**
 * One-way delays between members, by their indices in a {@link Plan}, predicted from network coordinates. A departed
 * member's coordinate is kept until its index is reused, because an incremental plan may still look it up. The array is
 * flat, because planning for n members makes about n² lookups.
 */
final class PredictedDelays implements DelayFunction {
    private static final double RTT_SECONDS_TO_ONE_WAY_NANOS = 5e8;
    /** The longest delay that {@link dev.banyan.tree.forest.Forest} accepts. */
    private static final double DELAY_NANOS_MAX = 60e9;

    private final int dimensions;
    private final int stride;
    /** For each index: the position in each dimension, the height and the adjustment, all in seconds. */
    private double[] coordinates = new double[0];

    PredictedDelays(int dimensions) {
        this.dimensions = dimensions;
        this.stride = dimensions + 2;
    }

    /** Stores the coordinate for an index. The coordinate must have the configured number of dimensions. */
    void put(int index, Coordinate coordinate) {
        int at = index * stride;
        if (at + stride > coordinates.length) {
            coordinates = Arrays.copyOf(coordinates, Math.max(at + stride, 2 * coordinates.length));
        }
        for (int i = 0; i < dimensions; i++) {
            coordinates[at + i] = coordinate.seconds().get(i);
        }
        coordinates[at + dimensions] = coordinate.heightSeconds();
        coordinates[at + dimensions + 1] = coordinate.adjustmentSeconds();
    }

    @Override
    public long oneWayNanos(int from, int to) {
        int a = from * stride;
        int b = to * stride;
        double squares = 0;
        for (int i = 0; i < dimensions; i++) {
            double difference = coordinates[a + i] - coordinates[b + i];
            squares += difference * difference;
        }
        double raw = Math.sqrt(squares) + coordinates[a + dimensions] + coordinates[b + dimensions];
        double adjusted = raw + coordinates[a + dimensions + 1] + coordinates[b + dimensions + 1];
        double seconds = adjusted > 0 ? adjusted : raw;
        return Math.round(Math.min(DELAY_NANOS_MAX, seconds * RTT_SECONDS_TO_ONE_WAY_NANOS));
    }
}
