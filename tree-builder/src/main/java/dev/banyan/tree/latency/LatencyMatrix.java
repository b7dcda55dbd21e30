package dev.banyan.tree.latency;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A symmetric matrix of round-trip times between named points, with 0 on the diagonal. Immutable. */
public final class LatencyMatrix {
    /** The maximum number of points in a file, so that it cannot exhaust the memory. The file's reader checks this. */
    public static final int POINTS_MAX = 4096;

    /** Marks a round-trip time that was not measured. */
    public static final long MISSING = -1;

    private final List<String> names;
    private final Map<String, Integer> indices = new TreeMap<>();
    private final long[] rttNanos;
    private final int filledCount;

    /** Takes ownership of the array, which must be row-major and symmetric, and must not contain {@link #MISSING}. */
    LatencyMatrix(List<String> names, long[] rttNanos, int filledCount) {
        this.names = List.copyOf(names);
        this.rttNanos = rttNanos;
        this.filledCount = filledCount;
        for (int i = 0; i < this.names.size(); i++) {
            indices.put(this.names.get(i), i);
        }
    }

    /**
     * Creates a matrix from measured round-trip times. The two directions of a pair are averaged. If one direction is
     * missing, the other is used. If both are missing, the shortest detour through one other point is used, or else the
     * median of the measured pairs. The diagonal is ignored.
     *
     * @param names the unique names of the points
     * @param measured the round-trip times as measured from each point, in nanoseconds and row-major order, or {@link
     *     #MISSING}
     * @throws IllegalArgumentException if there are several points but no round-trip time between any of them
     */
    public static LatencyMatrix of(List<String> names, long[] measured) {
        int size = names.size();
        if (measured.length != size * size) {
            throw new IllegalArgumentException(
                    "must have " + size * size + " round-trip times, had " + measured.length);
        }
        long[] symmetric = MatrixGaps.symmetric(measured, size);
        int filledCount = MatrixGaps.fill(symmetric, size);
        return new LatencyMatrix(names, symmetric, filledCount);
    }

    /** Returns the number of points. */
    public int size() {
        return names.size();
    }

    /** Returns the number of pairs whose round-trip time was estimated because it was missing in both directions. */
    public int filledCount() {
        return filledCount;
    }

    /** The names, in the order of their indices. */
    public List<String> names() {
        return names;
    }

    /** The index of a name. */
    public Optional<Integer> indexOf(String name) {
        return Optional.ofNullable(indices.get(name));
    }

    /** The round trip between two points by index, in nanoseconds. */
    public long rttNanos(int a, int b) {
        int size = names.size();
        if (a < 0 || b < 0 || a >= size || b >= size) {
            throw new IndexOutOfBoundsException("points must be 0 to " + (size - 1) + ", were " + a + " and " + b);
        }
        return rttNanos[a * size + b];
    }
}
