package dev.banyan.tree.latency;

import java.util.Collections;
import java.util.List;

/**
 * A network coordinate: a position in a space whose distances predict round-trip times. This is Vivaldi with heights
 * (Dabek et al., SIGCOMM 2004), in the variant that Serf uses. Immutable. The values are floats because they are sent
 * in messages, and the predictions are too inaccurate to need more precision.
 *
 * @param seconds the Euclidean part of the position: one component per dimension, in seconds
 * @param heightSeconds the delay that the node's access link adds to every round trip
 * @param adjustmentSeconds a correction that is added to each prediction: half the mean of the recent residuals
 *     (measured time minus unadjusted prediction); may be negative
 * @param error the node's own estimate of its relative error; 0 means exact
 */
public record Coordinate(List<Float> seconds, float heightSeconds, float adjustmentSeconds, float error) {
    /** The maximum number of dimensions, which bounds the message size. */
    public static final int DIMENSIONS_MAX = 16;

    private static final double NANOS_PER_SECOND = 1e9;

    public Coordinate {
        seconds = Point.copyOf(seconds);
        if (seconds.size() > DIMENSIONS_MAX) {
            throw new IllegalArgumentException(
                    "a coordinate can have at most " + DIMENSIONS_MAX + " dimensions, was given " + seconds.size());
        }
    }

    /** Returns {@link #seconds} as a {@link Point}, without copying. */
    Point point() {
        return (Point) seconds;
    }

    /** Returns the origin, which is the initial coordinate of every node. */
    public static Coordinate origin(int dimensions, double heightSeconds, double error) {
        return new Coordinate(Collections.nCopies(dimensions, 0f), (float) heightSeconds, 0, (float) error);
    }

    /** Returns the coordinate of a node whose position is unknown: the origin, with the maximum error. */
    public static Coordinate unknown() {
        return origin(Vivaldi.DIMENSIONS, Vivaldi.HEIGHT_MIN.toNanos() / NANOS_PER_SECOND, Vivaldi.ERROR_MAX);
    }

    /**
     * Returns the predicted round-trip time to another coordinate, in nanoseconds; not negative.
     *
     * @throws IllegalArgumentException if the coordinates differ in their number of dimensions
     */
    public long rttNanos(Coordinate other) {
        return Math.round(rttSeconds(other) * NANOS_PER_SECOND);
    }

    /** Returns the predicted round-trip time. Both adjustments are added, unless the result would be 0 or less. */
    double rttSeconds(Coordinate other) {
        double raw = unadjustedRttSeconds(other);
        double adjusted = raw + adjustmentSeconds + other.adjustmentSeconds;
        return adjusted > 0 ? adjusted : raw;
    }

    double unadjustedRttSeconds(Coordinate other) {
        if (seconds.size() != other.seconds.size()) {
            throw new IllegalArgumentException("coordinates must have the same number of dimensions, had "
                    + seconds.size() + " and " + other.seconds.size());
        }
        return point().distance(other.point()) + heightSeconds + other.heightSeconds;
    }
}
