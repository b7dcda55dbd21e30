package dev.banyan.tree.sim;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The pending events of a simulation, ordered by time and then by sequence number. {@link #times} and {@link #keys}
 * form a 4-ary heap. An event's other fields stay at a fixed index (its slot) in parallel arrays, so no object is
 * allocated per event.
 */
final class EventQueue {
    private static final int SLOT_BITS = 24;
    private static final int SLOTS_MAX = 1 << SLOT_BITS;
    private static final long SLOT_MASK = SLOTS_MAX - 1;

    private long[] times = new long[1024];
    /** Sequence number in the high 40 bits, slot in the low 24: comparing keys compares sequence numbers. */
    private long[] keys = new long[1024];

    private int size;

    private EventKind[] kinds = new EventKind[1024];
    private int[] nodes = new int[1024];
    private long[] numbers = new long[1024];
    private @Nullable Object[] subjects = new @Nullable Object[1024];
    private @Nullable Object[] messages = new @Nullable Object[1024];
    private int[] freeSlots = new int[1024];
    private int freeCount;
    private int allocatedSlotCount;

    private final Popped popped = new Popped();

    /** The most recently removed event, with the fields given to {@link #push}. The next {@link #pop} overwrites it. */
    static final class Popped {
        EventKind kind = EventKind.ACTION;
        int node;
        long number;

        @Nullable
        Object subject;

        @Nullable
        Object message;
    }

    boolean isEmpty() {
        return size == 0;
    }

    long headTime() {
        return times[0];
    }

    long headSequence() {
        return keys[0] >>> SLOT_BITS;
    }

    /**
     * Adds an event.
     *
     * @param node the index of the node at which the event occurs; -1 for none
     * @param number the message size in bytes, if there is a message. For a datagram, the high 32 bits hold the
     *     sender's index
     * @param subject a {@link SimLinkEnd}, a {@link NodeState}, a {@link Runnable} or null, depending on the kind
     */
    void push(
            long time,
            long sequence,
            EventKind kind,
            int node,
            long number,
            @Nullable Object subject,
            @Nullable Object message) {
        int slot = takeSlot();
        kinds[slot] = kind;
        nodes[slot] = node;
        numbers[slot] = number;
        subjects[slot] = subject;
        messages[slot] = message;
        if (size == times.length) {
            times = Arrays.copyOf(times, size * 2);
            keys = Arrays.copyOf(keys, size * 2);
        }
        siftUp(size++, time, (sequence << SLOT_BITS) | slot);
    }

    Popped pop() {
        int slot = (int) (keys[0] & SLOT_MASK);
        popped.kind = kinds[slot];
        popped.node = nodes[slot];
        popped.number = numbers[slot];
        popped.subject = subjects[slot];
        popped.message = messages[slot];
        subjects[slot] = null;
        messages[slot] = null;
        freeSlots[freeCount++] = slot;
        size--;
        if (size > 0) {
            siftDown(times[size], keys[size]);
        }
        return popped;
    }

    private int takeSlot() {
        if (freeCount > 0) {
            return freeSlots[--freeCount];
        }
        if (allocatedSlotCount == SLOTS_MAX) {
            throw new IllegalStateException(
                    "more than " + SLOTS_MAX + " events are pending: a process is flooding the simulation");
        }
        if (allocatedSlotCount == kinds.length) {
            int capacity = Math.min(SLOTS_MAX, allocatedSlotCount * 2);
            kinds = Arrays.copyOf(kinds, capacity);
            nodes = Arrays.copyOf(nodes, capacity);
            numbers = Arrays.copyOf(numbers, capacity);
            subjects = Arrays.copyOf(subjects, capacity);
            messages = Arrays.copyOf(messages, capacity);
            freeSlots = Arrays.copyOf(freeSlots, capacity);
        }
        return allocatedSlotCount++;
    }

    private void siftUp(int startIndex, long time, long key) {
        int at = startIndex;
        while (at > 0) {
            int parent = (at - 1) >>> 2;
            if (!isBefore(time, key, parent)) {
                break;
            }
            times[at] = times[parent];
            keys[at] = keys[parent];
            at = parent;
        }
        times[at] = time;
        keys[at] = key;
    }

    private void siftDown(long time, long key) {
        int at = 0;
        while (true) {
            int first = (at << 2) + 1;
            if (first >= size) {
                break;
            }
            int least = first;
            int end = Math.min(first + 4, size);
            for (int child = first + 1; child < end; child++) {
                if (isBefore(times[child], keys[child], least)) {
                    least = child;
                }
            }
            if (isBefore(time, key, least)) {
                break;
            }
            times[at] = times[least];
            keys[at] = keys[least];
            at = least;
        }
        times[at] = time;
        keys[at] = key;
    }

    private boolean isBefore(long time, long key, int index) {
        return time < times[index] || (time == times[index] && key < keys[index]);
    }
}
