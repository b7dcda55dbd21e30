package dev.banyan.tree.nice;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * One member's round-trip times to the members of its cluster, in microseconds. Immutable. It is a {@code List} for the
 * message codec, but backed by a primitive array, because members process many heartbeats.
 */
final class Distances extends AbstractList<Integer> implements RandomAccess {
    static final Distances NONE = new Distances(new int[0]);

    private final int[] micros;
    private final int minOrZero;
    private final int maxOrZero;

    private Distances(int[] micros) {
        this.micros = micros;
        int smallest = 0;
        int largest = 0;
        for (int value : micros) {
            smallest = Math.min(smallest, value);
            largest = Math.max(largest, value);
        }
        this.minOrZero = smallest;
        this.maxOrZero = largest;
    }

    /** Returns an instance with a copy of the given round-trip times. */
    static Distances of(int[] row) {
        return row.length == 0 ? NONE : new Distances(row.clone());
    }

    /** Returns the list itself if it is a {@code Distances}, and otherwise a copy. No element may be null. */
    static Distances copyOf(List<Integer> list) {
        if (list instanceof Distances distances) {
            return distances;
        }
        return list.isEmpty()
                ? NONE
                : new Distances(list.stream().mapToInt(Integer::intValue).toArray());
    }

    /** Whether all values are between 0 and {@code maxMicros}, inclusive. */
    boolean areWithin(long maxMicros) {
        return minOrZero >= 0 && maxOrZero <= maxMicros;
    }

    /** Copies the values into an array of the same length. */
    void copyTo(int[] row) {
        System.arraycopy(micros, 0, row, 0, micros.length);
    }

    @Override
    public Integer get(int index) {
        return micros[index];
    }

    @Override
    public int size() {
        return micros.length;
    }
}
