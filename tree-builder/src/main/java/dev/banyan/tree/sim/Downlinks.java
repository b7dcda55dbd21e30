package dev.banyan.tree.sim;

import java.util.Arrays;

/** Limits the rate at which each node receives. The links of a node share its downlink in FIFO order. */
final class Downlinks {
    /** Bits per second per node; 0 is unlimited. */
    private long[] rates = new long[0];

    private long[] busyUntilNanos = new long[0];

    void setLimit(int node, long bitsPerSecond) {
        if (bitsPerSecond < 0) {
            throw new IllegalArgumentException(
                    "bitsPerSecond of node " + node + " must not be negative: " + bitsPerSecond);
        }
        if (node >= rates.length) {
            rates = Arrays.copyOf(rates, 2 * node + 1);
            busyUntilNanos = Arrays.copyOf(busyUntilNanos, rates.length);
        }
        rates[node] = bitsPerSecond;
    }

    /** Queues a message at the node's downlink, and returns the time at which the node starts to receive it. */
    long enqueue(int node, long bytes, long nowNanos) {
        if (node >= rates.length || rates[node] == 0) {
            return nowNanos;
        }
        long startNanos = Math.max(nowNanos, busyUntilNanos[node]);
        busyUntilNanos[node] = startNanos + bytes * 8_000_000_000L / rates[node];
        return startNanos;
    }
}
