package dev.banyan.tree.latency;

import java.util.Arrays;

/** Estimates the round-trip times that are missing from the measurements for a {@link LatencyMatrix}. */
final class MatrixGaps {
    private MatrixGaps() {}

    /** Returns a matrix with the mean of both directions of each pair, or with the only direction that was measured. */
    static long[] symmetric(long[] measured, int size) {
        long[] symmetric = new long[measured.length];
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < size; j++) {
                long there = measured[i * size + j];
                long back = measured[j * size + i];
                if (i == j) {
                    symmetric[i * size + j] = 0;
                } else if (there == LatencyMatrix.MISSING || back == LatencyMatrix.MISSING) {
                    symmetric[i * size + j] = Math.max(there, back);
                } else {
                    symmetric[i * size + j] = (there + back) / 2;
                }
            }
        }
        return symmetric;
    }

    /** Fills each gap with the shortest two-hop path, or else the median measurement. Returns the number of gaps. */
    static int fill(long[] symmetric, int size) {
        long[] original = symmetric.clone();
        int filledCount = 0;
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < i; j++) {
                if (original[i * size + j] == LatencyMatrix.MISSING) {
                    long detour = shortestDetour(original, size, i, j);
                    long value = detour == LatencyMatrix.MISSING ? median(original, size) : detour;
                    symmetric[i * size + j] = value;
                    symmetric[j * size + i] = value;
                    filledCount++;
                }
            }
        }
        return filledCount;
    }

    private static long shortestDetour(long[] original, int size, int i, int j) {
        long shortest = LatencyMatrix.MISSING;
        for (int via = 0; via < size; via++) {
            long first = original[i * size + via];
            long second = original[via * size + j];
            boolean isDetour =
                    via != i && via != j && first != LatencyMatrix.MISSING && second != LatencyMatrix.MISSING;
            if (isDetour && (shortest == LatencyMatrix.MISSING || first + second < shortest)) {
                shortest = first + second;
            }
        }
        return shortest;
    }

    private static long median(long[] original, int size) {
        long[] values = new long[size * (size - 1) / 2];
        int count = 0;
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < i; j++) {
                if (original[i * size + j] != LatencyMatrix.MISSING) {
                    values[count++] = original[i * size + j];
                }
            }
        }
        if (count == 0) {
            throw new IllegalArgumentException("contains no round-trip times");
        }
        long[] sorted = Arrays.copyOf(values, count);
        Arrays.sort(sorted);
        return sorted[(count - 1) / 2];
    }
}
