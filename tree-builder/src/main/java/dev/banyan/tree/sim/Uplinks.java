package dev.banyan.tree.sim;

import java.util.Arrays;

/** Limits the rate at which each node sends. A node's links share its uplink round-robin, one message at a time. */
final class Uplinks {
    private final Timeline timeline;
    /** Bits per second per node; 0 is unlimited. */
    private long[] rates = new long[64];

    private int limitedCount;

    Uplinks(Timeline timeline) {
        this.timeline = timeline;
    }

    void setLimit(int node, long bitsPerSecond) {
        if (bitsPerSecond < 0) {
            throw new IllegalArgumentException(
                    "bitsPerSecond of node " + node + " must not be negative: " + bitsPerSecond);
        }
        if (node >= rates.length) {
            rates = Arrays.copyOf(rates, Math.max(node + 1, rates.length * 2));
        }
        limitedCount += (bitsPerSecond > 0 ? 1 : 0) - (rates[node] > 0 ? 1 : 0);
        rates[node] = bitsPerSecond;
    }

    /** Whether no node has a limit. */
    boolean areAllUnlimited() {
        return limitedCount == 0;
    }

    boolean isUnlimited(int node) {
        return node >= rates.length || rates[node] == 0;
    }

    /** Queues the link's first unsent message for the uplink. */
    void enqueue(SimLinkEnd end) {
        end.node.uplinkQueue.add(end);
        if (end.node.linkOnUplink == null) {
            serveNext(end.node);
        }
    }

    void serveNext(NodeState node) {
        node.linkOnUplink = null;
        SimLinkEnd next = node.uplinkQueue.poll();
        // Skip links that were closed while they waited, because they have nothing to send.
        while (next != null && next.unsent.isEmpty()) {
            next.waitsForUplink = false;
            next = node.uplinkQueue.poll();
        }
        if (next != null) {
            node.linkOnUplink = next;
            long nanos = sendNanos(node.index, next.unsent.element().bytes());
            timeline.schedule(timeline.nowNanos() + nanos, EventKind.UPLINK_SENT, node.index, 0, node, null);
        }
    }

    private long sendNanos(int node, long bytes) {
        // The product cannot overflow, because a message has at most SimEffect.MAX_BYTES (1 GiB).
        return isUnlimited(node) ? 0 : bytes * 8_000_000_000L / rates[node];
    }
}
