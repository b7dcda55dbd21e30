package dev.banyan.tree.sim;

import java.util.Arrays;

/**
 * A 4-ary min-heap with at most one wake-up per simulated node, ordered by time and then by a sequence number, which
 * records the order of scheduling. The heap is indexed by node, so a node that reschedules its wake-up with every
 * message leaves no stale entries. When a wake-up is postponed, its entry is not moved until it reaches the head of the
 * heap. This saves work, because most wake-ups are postponed many times before then.
 */
final class WakeQueue {
    private static final int ABSENT = -1;

    /** The heap, as parallel arrays. An entry's time may be earlier than its node's due time, but never later. */
    private int[] nodes = new int[64];

    private long[] times = new long[64];
    private long[] sequences = new long[64];
    private int size;

    private int[] heapIndexByNode = filledWithAbsent(64);
    /** The actual due time of each node; {@link #ABSENT} if the node has no wake-up. */
    private long[] dueTimes = new long[64];

    private long[] dueSequences = new long[64];

    WakeQueue() {
        Arrays.fill(dueTimes, ABSENT);
    }

    boolean isEmpty() {
        return size == 0;
    }

    int headNode() {
        movePostponedFromHead();
        return nodes[0];
    }

    long headTime() {
        movePostponedFromHead();
        return times[0];
    }

    long headSequence() {
        movePostponedFromHead();
        return sequences[0];
    }

    private void movePostponedFromHead() {
        int node = nodes[0];
        while (sequences[0] != dueSequences[node]) {
            siftDown(0, node, dueTimes[node], dueSequences[node]);
            node = nodes[0];
        }
    }

    /** Whether the node's wake-up is already scheduled for this time. */
    boolean isScheduledAt(int node, long time) {
        return node < dueTimes.length && dueTimes[node] == time;
    }

    void put(int node, long time, long sequence) {
        ensureNodeCapacity(node);
        int at = heapIndexByNode[node];
        dueTimes[node] = time;
        dueSequences[node] = sequence;
        if (at == ABSENT) {
            ensureHeapCapacity();
            siftUp(size++, node, time, sequence);
        } else if (time < times[at]) {
            siftUp(at, node, time, sequence);
        }
    }

    void remove(int node) {
        if (node >= heapIndexByNode.length || heapIndexByNode[node] == ABSENT) {
            return;
        }
        int at = heapIndexByNode[node];
        heapIndexByNode[node] = ABSENT;
        dueTimes[node] = ABSENT;
        size--;
        if (at < size) {
            siftDown(siftUp(at, nodes[size], times[size], sequences[size]));
        }
    }

    private int siftUp(int hole, int node, long time, long sequence) {
        int at = hole;
        while (at > 0) {
            int parent = (at - 1) >>> 2;
            if (!isBefore(time, sequence, parent)) {
                break;
            }
            place(at, nodes[parent], times[parent], sequences[parent]);
            at = parent;
        }
        place(at, node, time, sequence);
        return at;
    }

    private void siftDown(int start) {
        siftDown(start, nodes[start], times[start], sequences[start]);
    }

    private void siftDown(int hole, int node, long time, long sequence) {
        int at = hole;
        while (true) {
            int first = (at << 2) + 1;
            if (first >= size) {
                break;
            }
            int least = first;
            int end = Math.min(first + 4, size);
            for (int child = first + 1; child < end; child++) {
                if (isBefore(times[child], sequences[child], least)) {
                    least = child;
                }
            }
            if (isBefore(time, sequence, least)) {
                break;
            }
            place(at, nodes[least], times[least], sequences[least]);
            at = least;
        }
        place(at, node, time, sequence);
    }

    private void place(int at, int node, long time, long sequence) {
        nodes[at] = node;
        times[at] = time;
        sequences[at] = sequence;
        heapIndexByNode[node] = at;
    }

    private boolean isBefore(long time, long sequence, int index) {
        return time < times[index] || (time == times[index] && sequence < sequences[index]);
    }

    private void ensureHeapCapacity() {
        if (size == nodes.length) {
            nodes = Arrays.copyOf(nodes, size * 2);
            times = Arrays.copyOf(times, size * 2);
            sequences = Arrays.copyOf(sequences, size * 2);
        }
    }

    private void ensureNodeCapacity(int node) {
        if (node < heapIndexByNode.length) {
            return;
        }
        int old = heapIndexByNode.length;
        int capacity = Math.max(node + 1, old * 2);
        heapIndexByNode = Arrays.copyOf(heapIndexByNode, capacity);
        Arrays.fill(heapIndexByNode, old, capacity, ABSENT);
        dueTimes = Arrays.copyOf(dueTimes, capacity);
        Arrays.fill(dueTimes, old, capacity, ABSENT);
        dueSequences = Arrays.copyOf(dueSequences, capacity);
    }

    private static int[] filledWithAbsent(int length) {
        int[] result = new int[length];
        Arrays.fill(result, ABSENT);
        return result;
    }
}
