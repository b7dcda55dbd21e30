package dev.banyan.tree.nice;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Splits a {@link Cluster} into two halves whose sizes differ by at most one, and minimises the larger of their radii. The radius of
 * a half is the longest round-trip time from its most central member to another of its members.
 *
 * <p>Up to {@link #EXACT_SIZE_MAX} members, all partitions are tried; ties go to the smaller sum of radii, then to the first
 * partition found. In a larger cluster, the two members that are farthest apart serve as poles. The members are sorted
 * by how much nearer they are to one pole than to the other, and the list is cut in the middle.
 */
final class Bisection {
    private static final int EXACT_SIZE_MAX = 12;

    private Bisection() {}

    /** Returns a flag for each member index. Members with the same flag are in the same half. */
    static boolean[] split(Cluster cluster) {
        return cluster.size() <= EXACT_SIZE_MAX ? splitExactly(cluster) : splitByPoles(cluster);
    }

    /** Returns the indices of the members of one half. */
    static int[] indicesOfHalf(boolean[] halves, boolean which) {
        int[] subset = new int[halves.length];
        int count = 0;
        for (int i = 0; i < halves.length; i++) {
            if (halves[i] == which) {
                subset[count++] = i;
            }
        }
        return Arrays.copyOf(subset, count);
    }

    private static boolean[] splitExactly(Cluster cluster) {
        int size = cluster.size();
        long best = Long.MAX_VALUE;
        boolean[] bestHalves = new boolean[size];
        for (int mask = 1; mask < 1 << size; mask += 2) {
            int count = Integer.bitCount(mask);
            if (count != size / 2 && count != (size + 1) / 2) {
                continue;
            }
            boolean[] halves = new boolean[size];
            for (int i = 0; i < size; i++) {
                halves[i] = (mask >> i & 1) == 1;
            }
            long cost = cost(cluster, halves);
            if (cost < best) {
                best = cost;
                bestHalves = halves;
            }
        }
        return bestHalves;
    }

    /** Returns a cost that orders partitions by the larger radius, then by the sum of both radii. */
    private static long cost(Cluster cluster, boolean[] halves) {
        int[] one = indicesOfHalf(halves, true);
        int[] two = indicesOfHalf(halves, false);
        long radiusOne = cluster.radius(cluster.centre(one), one);
        long radiusTwo = cluster.radius(cluster.centre(two), two);
        return (Math.max(radiusOne, radiusTwo) << 31) + radiusOne + radiusTwo;
    }

    private static boolean[] splitByPoles(Cluster cluster) {
        int size = cluster.size();
        int poleOne = 0;
        int poleTwo = 1;
        for (int i = 0; i < size; i++) {
            for (int j = i + 1; j < size; j++) {
                if (cluster.distance(i, j) > cluster.distance(poleOne, poleTwo)) {
                    poleOne = i;
                    poleTwo = j;
                }
            }
        }
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            order.add(i);
        }
        int firstPole = poleOne;
        int secondPole = poleTwo;
        order.sort((a, b) -> Integer.compare(
                cluster.distance(a, firstPole) - cluster.distance(a, secondPole),
                cluster.distance(b, firstPole) - cluster.distance(b, secondPole)));
        boolean[] halves = new boolean[size];
        for (int i = 0; i < size / 2; i++) {
            halves[order.get(i)] = true;
        }
        return halves;
    }
}
