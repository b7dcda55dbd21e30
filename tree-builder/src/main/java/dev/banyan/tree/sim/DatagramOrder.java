package dev.banyan.tree.sim;

import java.util.Arrays;

/**
 * Tracks the latest arrival time for each ordered pair of nodes, so that jitter does not reorder their datagrams. The
 * hash table uses linear probing and primitive keys. Whenever the table is half full, the entries whose arrival time
 * has passed are removed.
 */
final class DatagramOrder {
    private static final long EMPTY = -1;

    private long[] pairs = emptyPairs(1024);
    private long[] arrivals = new long[1024];
    private int size;

    /** Records and returns the later of the given arrival time and the pair's previous arrival time. */
    long orderedArrival(long nowNanos, int from, int to, long arrivalNanos) {
        long pair = ((long) from << 32) | to;
        int slot = findSlot(pair);
        if (pairs[slot] == pair) {
            arrivals[slot] = Math.max(arrivals[slot], arrivalNanos);
            return arrivals[slot];
        }
        if (size * 2 >= pairs.length) {
            rebuild(nowNanos);
            slot = findSlot(pair);
        }
        pairs[slot] = pair;
        arrivals[slot] = arrivalNanos;
        size++;
        return arrivalNanos;
    }

    private int findSlot(long pair) {
        int mask = pairs.length - 1;
        int slot = (int) ((pair * 0x9E3779B97F4A7C15L) >>> 32) & mask;
        while (pairs[slot] != EMPTY && pairs[slot] != pair) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private void rebuild(long nowNanos) {
        long[] oldPairs = pairs;
        long[] oldArrivals = arrivals;
        int live = 0;
        for (int i = 0; i < oldPairs.length; i++) {
            if (oldPairs[i] != EMPTY && oldArrivals[i] >= nowNanos) {
                live++;
            }
        }
        int capacity = Math.max(1024, Integer.highestOneBit(Math.max(1, live)) * 8);
        pairs = emptyPairs(capacity);
        arrivals = new long[capacity];
        size = live;
        for (int i = 0; i < oldPairs.length; i++) {
            if (oldPairs[i] != EMPTY && oldArrivals[i] >= nowNanos) {
                int slot = findSlot(oldPairs[i]);
                pairs[slot] = oldPairs[i];
                arrivals[slot] = oldArrivals[i];
            }
        }
    }

    private static long[] emptyPairs(int length) {
        long[] result = new long[length];
        Arrays.fill(result, EMPTY);
        return result;
    }
}
