package dev.banyan.tree.latency;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A topology that places members at the points (locations) of a {@link LatencyMatrix}. If there are enough points, each
 * member has its own point, and the delays are those of the matrix. Otherwise members share points. The round-trip time of
 * two members is then that between their points ({@value #SHARED_POINT_RTT_NANOS} ns within one point), plus a
 * log-normal access delay for each member.
 *
 * <p>Delays are read from the matrix, not from a geometric model, so the violations of the triangle inequality in real
 * measurements are preserved. Memory use is the matrix plus 8 bytes per member.
 */
final class PlacedTopology implements Topology {
    /** The round-trip time between members at the same point, excluding their access delays. */
    static final long SHARED_POINT_RTT_NANOS = 1_500_000;
    /** The median delay that a member's access link adds to a round trip. */
    private static final double ACCESS_RTT_NANOS_MEDIAN = 4_000_000;
    /**
     * The standard deviation of the logarithm of the access delay. One member in a hundred has more than 4 times the
     * median.
     */
    private static final double ACCESS_SIGMA = 0.6;

    private static final double ACCESS_RTT_NANOS_MAX = 200_000_000;

    private final LatencyMatrix matrix;
    private final int[] points;
    private final int[] accessRttNanos;

    private PlacedTopology(LatencyMatrix matrix, int[] points, int[] accessRttNanos) {
        this.matrix = matrix;
        this.points = points;
        this.accessRttNanos = accessRttNanos;
    }

    /** Assigns members to points randomly. */
    static PlacedTopology atRandomPoints(LatencyMatrix matrix, int members, long seed) {
        requireMembers(members);
        RandomGenerator random = new SplittableRandom(seed);
        return atPoints(matrix, drawPoints(matrix.size(), members, random), random);
    }

    /** Assigns members to points round-robin, in the order of the matrix. */
    static PlacedTopology roundRobin(LatencyMatrix matrix, int members, long seed) {
        requireMembers(members);
        int[] points = new int[members];
        for (int i = 0; i < members; i++) {
            points[i] = i % matrix.size();
        }
        return atPoints(matrix, points, new SplittableRandom(seed));
    }

    private static void requireMembers(int members) {
        if (members < 1) {
            throw new IllegalArgumentException("members must be at least 1, was " + members);
        }
    }

    private static PlacedTopology atPoints(LatencyMatrix matrix, int[] points, RandomGenerator random) {
        int members = points.length;
        int[] access = new int[members];
        if (members > matrix.size()) {
            for (int i = 0; i < members; i++) {
                access[i] = drawAccessRttNanos(random);
            }
        }
        return new PlacedTopology(matrix, points, access);
    }

    @Override
    public int size() {
        return points.length;
    }

    @Override
    public String locationName(int member) {
        return matrix.names().get(points[member]);
    }

    @Override
    public long oneWayNanos(int from, int to) {
        if (from == to) {
            return 0;
        }
        int a = points[from];
        int b = points[to];
        long between = a == b ? SHARED_POINT_RTT_NANOS : matrix.rttNanos(a, b);
        return (between + accessRttNanos[from] + accessRttNanos[to]) / 2;
    }

    /** Draws a random point for each member, using every point once before any is reused. */
    private static int[] drawPoints(int size, int members, RandomGenerator random) {
        int[] order = new int[size];
        for (int i = 0; i < size; i++) {
            order[i] = i;
        }
        int[] drawn = new int[members];
        for (int i = 0; i < members; i++) {
            int position = i % size;
            int swap = position + random.nextInt(size - position);
            int point = order[swap];
            order[swap] = order[position];
            order[position] = point;
            drawn[i] = point;
        }
        return drawn;
    }

    /** Uses the Box-Muller transform (1958) with StrictMath, because nextGaussian and Math differ between JVMs. */
    private static int drawAccessRttNanos(RandomGenerator random) {
        double radius = StrictMath.sqrt(-2 * StrictMath.log(1 - random.nextDouble()));
        double normal = radius * StrictMath.cos(2 * StrictMath.PI * random.nextDouble());
        double nanos = ACCESS_RTT_NANOS_MEDIAN * StrictMath.exp(ACCESS_SIGMA * normal);
        return (int) Math.min(nanos, ACCESS_RTT_NANOS_MAX);
    }
}
