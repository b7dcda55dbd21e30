package dev.banyan.tree.latency;

/**
 * The locations of the members of a simulated or emulated group. Immutable. Members are numbered from 0 to {@link
 * #size}, exclusive.
 */
public interface Topology {
    /** Returns the number of members. */
    int size();

    /** Returns the display name of the member's location, which several members may share. */
    String locationName(int member);

    /** Returns the one-way delay between two members in nanoseconds; symmetric, and 0 from a member to itself. */
    long oneWayNanos(int from, int to);

    /** The round trip between two members, in nanoseconds. */
    default long rttNanos(int a, int b) {
        return 2 * oneWayNanos(a, b);
    }

    /**
     * Places members in randomly chosen world cities, with delays estimated from the distances.
     *
     * @see CityTable
     */
    static Topology cities(int members, long seed) {
        return PlacedTopology.atRandomPoints(CityTable.builtIn().toMatrix(), members, seed);
    }

    /**
     * Places member i at point (location) i of a matrix of measured round-trip times. If there are more members than
     * points, the assignment wraps around, and each member gets an additional random delay for its access link.
     *
     * @param seed seeds those random delays
     */
    static Topology ofMatrix(LatencyMatrix matrix, int members, long seed) {
        return PlacedTopology.roundRobin(matrix, members, seed);
    }
}
