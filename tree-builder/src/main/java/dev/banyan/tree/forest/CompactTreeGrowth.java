package dev.banyan.tree.forest;

import java.util.Arrays;

/**
 * Builds a {@link CompactTree} by repeatedly attaching the node that can be reached soonest from the source. For each
 * unattached node, this class caches the lowest delay from the source through any attached parent. The cache is updated
 * when a parent is added, but not when a parent becomes <em>full</em> (has {@code fanOut} children). A stale value is
 * therefore a lower bound, and is recomputed only when it is the smallest of all.
 */
final class CompactTreeGrowth {
    private static final int NONE = -1;
    /** The largest permitted delay of one hop, about 2.4 hours. A sum of a million such delays does not overflow. */
    private static final long DELAY_NANOS_MAX = Long.MAX_VALUE >> 20;

    private final DelayFunction delays;
    private final int fanOut;
    private final int source;
    private final int[] parents;
    private final long[] delayNanos;
    private final int[] childCounts;
    /** The attached nodes that are not full, unordered. */
    private final int[] withRoom;

    private int withRoomCount;
    /** Unordered. */
    private final int[] outside;

    private int outsideCount;
    /**
     * For each unattached node, its lowest delay from the source, which it gets through the parent in {@link #via}.
     * Once that parent is full, the value is only a lower bound.
     */
    private final long[] soonestNanos;

    private final int[] via;

    CompactTreeGrowth(DelayFunction delays, int nodes, int source, int fanOut) {
        this.delays = delays;
        this.fanOut = fanOut;
        this.source = source;
        parents = new int[nodes];
        delayNanos = new long[nodes];
        childCounts = new int[nodes];
        withRoom = new int[nodes];
        outside = new int[nodes];
        soonestNanos = new long[nodes];
        via = new int[nodes];
        Arrays.fill(parents, CompactTree.NO_PARENT);
        Arrays.fill(soonestNanos, Long.MAX_VALUE);
        Arrays.fill(via, NONE);
        for (int node = 0; node < nodes; node++) {
            if (node != source) {
                outside[outsideCount++] = node;
            }
        }
    }

    CompactTree grow() {
        offer(source);
        while (outsideCount > 0) {
            int index = soonestIndex();
            int node = outside[index];
            if (isFull(via[node])) {
                chooseParentAgain(node);
            } else {
                outside[index] = outside[--outsideCount];
                attach(node, via[node]);
            }
        }
        return new CompactTree(source, parents, delayNanos);
    }

    private int soonestIndex() {
        int first = 0;
        for (int index = 1; index < outsideCount; index++) {
            long soonest = soonestNanos[outside[index]];
            long least = soonestNanos[outside[first]];
            if (soonest < least || (soonest == least && outside[index] < outside[first])) {
                first = index;
            }
        }
        return first;
    }

    private void attach(int node, int parent) {
        parents[node] = parent;
        delayNanos[node] = soonestNanos[node];
        if (++childCounts[parent] == fanOut) {
            int index = 0;
            while (withRoom[index] != parent) {
                index++;
            }
            withRoom[index] = withRoom[--withRoomCount];
        }
        offer(node);
    }

    /** Offers a newly attached node as a parent to all unattached nodes. */
    private void offer(int parent) {
        withRoom[withRoomCount++] = parent;
        for (int index = 0; index < outsideCount; index++) {
            consider(outside[index], parent);
        }
    }

    private void chooseParentAgain(int node) {
        soonestNanos[node] = Long.MAX_VALUE;
        via[node] = NONE;
        for (int index = 0; index < withRoomCount; index++) {
            consider(node, withRoom[index]);
        }
    }

    private void consider(int node, int parent) {
        long delay = delays.oneWayNanos(parent, node);
        if (delay < 0 || delay > DELAY_NANOS_MAX) {
            throw new IllegalArgumentException("the delay from " + parent + " to " + node + " must be 0.."
                    + DELAY_NANOS_MAX + " ns, was " + delay);
        }
        long reached = delayNanos[parent] + delay;
        if (reached < soonestNanos[node] || (reached == soonestNanos[node] && parent < via[node])) {
            soonestNanos[node] = reached;
            via[node] = parent;
        }
    }

    private boolean isFull(int parent) {
        return childCounts[parent] >= fanOut;
    }
}
