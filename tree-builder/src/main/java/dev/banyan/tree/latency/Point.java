package dev.banyan.tree.latency;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * The Euclidean part of a {@link Coordinate}, in seconds. Immutable. It is a {@code List} for the message codec, but
 * backed by a primitive array, because choosing the nearest members computes the distances to dozens of points.
 */
final class Point extends AbstractList<Float> implements RandomAccess {
    private final float[] seconds;

    private Point(float[] seconds) {
        this.seconds = seconds;
    }

    /** Returns the list itself if it is a {@code Point}, and otherwise a copy. No element may be null. */
    static Point copyOf(List<Float> list) {
        if (list instanceof Point point) {
            return point;
        }
        float[] seconds = new float[list.size()];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = list.get(i);
        }
        return new Point(seconds);
    }

    /** A copy of the numbers, to the precision of a float. */
    static Point of(double[] numbers) {
        float[] seconds = new float[numbers.length];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = (float) numbers[i];
        }
        return new Point(seconds);
    }

    float at(int dimension) {
        return seconds[dimension];
    }

    /** Returns the Euclidean distance to a point with the same number of dimensions. */
    double distance(Point other) {
        double sumOfSquares = 0;
        for (int i = 0; i < seconds.length; i++) {
            double difference = (double) seconds[i] - other.seconds[i];
            sumOfSquares += difference * difference;
        }
        return Math.sqrt(sumOfSquares);
    }

    /** Whether the absolute value of every component is at most {@code limit}; false if a component is NaN. */
    boolean isWithin(double limit) {
        for (float value : seconds) {
            if (!(Math.abs(value) <= limit)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Float get(int index) {
        return seconds[index];
    }

    @Override
    public int size() {
        return seconds.length;
    }
}
