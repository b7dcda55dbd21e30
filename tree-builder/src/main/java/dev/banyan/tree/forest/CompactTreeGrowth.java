package dev.banyan.tree.forest;

import java.util.Arrays;

/**
 * Builds a {@link CompactTree} by repeatedly attaching the node that would have the lowest delay from the source. For
 * each unattached node, this class caches the lowest delay from the source through any attached parent. The cache is
 * updated when a parent is added, but not when a parent becomes <em>full</em> (has {@code fanOut} children). A stale
 * value is therefore a lower bound, and is recomputed only when it is the smallest of all.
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
    private final int[] availableParents;

    private int availableParentCount;
    /** The nodes that have no parent yet, unordered. */
    private final int[] unattached;

    private int unattachedCount;
    /** Each unattached node's delay through its {@link #bestParent}; only a lower bound once that parent is full. */
    private final long[] bestDelayNanos;

    private final int[] bestParent;

    CompactTreeGrowth(DelayFunction delays, int nodes, int source, int fanOut) {
        this.delays = delays;
        this.fanOut = fanOut;
        this.source = source;
        parents = new int[nodes];
        delayNanos = new long[nodes];
        childCounts = new int[nodes];
        availableParents = new int[nodes];
        unattached = new int[nodes];
        bestDelayNanos = new long[nodes];
        bestParent = new int[nodes];
        Arrays.fill(parents, CompactTree.NO_PARENT);
        Arrays.fill(bestDelayNanos, Long.MAX_VALUE);
        Arrays.fill(bestParent, NONE);
        for (int node = 0; node < nodes; node++) {
            if (node != source) {
                unattached[unattachedCount++] = node;
            }
        }
    }

    CompactTree grow() {
        offerAsParent(source);
        while (unattachedCount > 0) {
            int index = indexOfLowestDelay();
            int node = unattached[index];
            if (isFull(bestParent[node])) {
                chooseParentAgain(node);
            } else {
                unattached[index] = unattached[--unattachedCount];
                attach(node, bestParent[node]);
            }
        }
        return new CompactTree(source, parents, delayNanos);
    }

    private int indexOfLowestDelay() {
        int lowestIndex = 0;
        for (int index = 1; index < unattachedCount; index++) {
            long delay = bestDelayNanos[unattached[index]];
            long lowestDelay = bestDelayNanos[unattached[lowestIndex]];
            if (delay < lowestDelay || (delay == lowestDelay && unattached[index] < unattached[lowestIndex])) {
                lowestIndex = index;
            }
        }
        return lowestIndex;
    }

    private void attach(int node, int parent) {
        parents[node] = parent;
        delayNanos[node] = bestDelayNanos[node];
        if (++childCounts[parent] == fanOut) {
            int index = 0;
            while (availableParents[index] != parent) {
                index++;
            }
            availableParents[index] = availableParents[--availableParentCount];
        }
        offerAsParent(node);
    }

    /** Offers a newly attached node as a parent to all unattached nodes. */
    private void offerAsParent(int parent) {
        availableParents[availableParentCount++] = parent;
        for (int index = 0; index < unattachedCount; index++) {
            considerParent(unattached[index], parent);
        }
    }

    private void chooseParentAgain(int node) {
        bestDelayNanos[node] = Long.MAX_VALUE;
        bestParent[node] = NONE;
        for (int index = 0; index < availableParentCount; index++) {
            considerParent(node, availableParents[index]);
        }
    }

    private void considerParent(int node, int parent) {
        long delay = delays.oneWayNanos(parent, node);
        if (delay < 0 || delay > DELAY_NANOS_MAX) {
            throw new IllegalArgumentException("the delay from " + parent + " to " + node + " must be 0.."
                    + DELAY_NANOS_MAX + " ns, was " + delay);
        }
        long delayFromSource = delayNanos[parent] + delay;
        if (delayFromSource < bestDelayNanos[node]
                || (delayFromSource == bestDelayNanos[node] && parent < bestParent[node])) {
            bestDelayNanos[node] = delayFromSource;
            bestParent[node] = parent;
        }
    }

    private boolean isFull(int parent) {
        return childCounts[parent] >= fanOut;
    }
}
