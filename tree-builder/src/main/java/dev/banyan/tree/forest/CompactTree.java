package dev.banyan.tree.forest;

import java.util.Arrays;

/**
 * A degree-bounded tree, built greedily with all delays known. Each step attaches the node that the source can reach
 * soonest through any tree node with room for a child. This is Shi, Turner and Waldvogel's Compact Tree (Routing in
 * overlay multicast networks, INFOCOM 2002). Finding the optimum is NP-hard, and this heuristic is the usual baseline
 * for trees with a bounded fan-out.
 *
 * <p>Deviations: the paper minimises the longest path between any two nodes and bounds the total degree of a node. Here
 * paths are measured from the source, and the fan-out bounds only the children. Ties between nodes or parents go to the
 * lower index, so equal delays always give the same tree. Immutable.
 */
public final class CompactTree {
    /** The {@linkplain #parent parent} of the source. */
    public static final int NO_PARENT = -1;

    private final int source;
    private final int[] parents;
    private final long[] delayNanos;

    /** Takes ownership of the arrays. */
    CompactTree(int source, int[] parents, long[] delayNanos) {
        this.source = source;
        this.parents = parents;
        this.delayNanos = delayNanos;
    }

    /**
     * Builds the tree. For n nodes this takes about n² delay lookups. It takes more if many nodes prefer the same few
     * parents, because each must choose again when its preferred parent becomes full: at most n² log n for real
     * networks, and n³ in the worst case.
     *
     * @param nodes the number of nodes, including the source; at least 1
     * @param source the root, 0 to {@code nodes - 1}
     * @param fanOut the maximum number of children of any node, including the source; at least 1
     * @throws IllegalArgumentException if an argument is out of range, or a delay is negative or longer than about 2.4
     *     hours; the message names the argument or the pair
     */
    public static CompactTree of(DelayFunction delays, int nodes, int source, int fanOut) {
        if (nodes < 1) {
            throw new IllegalArgumentException("nodes must be at least 1, was " + nodes);
        }
        if (source < 0 || source >= nodes) {
            throw new IllegalArgumentException(
                    "source must be between 0 and " + (nodes - 1) + " (nodes - 1), was " + source);
        }
        if (fanOut < 1) {
            throw new IllegalArgumentException("fanOut must be at least 1, was " + fanOut);
        }
        return new CompactTreeGrowth(delays, nodes, source, fanOut).grow();
    }

    /** Returns the number of nodes, including the source. */
    public int size() {
        return parents.length;
    }

    /** The root. */
    public int source() {
        return source;
    }

    /** The parent of a node; {@link #NO_PARENT} for the source. */
    public int parent(int node) {
        return parents[node];
    }

    /** The delay from the source along the tree, in nanoseconds; 0 at the source. */
    public long delayNanos(int node) {
        return delayNanos[node];
    }

    /** The mean delay from the source over all other nodes, in nanoseconds; 0 if there are none. */
    public double meanDelayNanos() {
        return (double) Arrays.stream(delayNanos).sum() / Math.max(1, size() - 1);
    }

    /** The longest delay from the source, in nanoseconds; 0 if the source is the only node. */
    public long maxDelayNanos() {
        return Arrays.stream(delayNanos).max().orElse(0);
    }
}
