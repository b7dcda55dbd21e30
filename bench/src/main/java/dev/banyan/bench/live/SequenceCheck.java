package dev.banyan.bench.live;

import java.util.BitSet;

/**
 * Counts lost, repeated and reordered messages by their sequence numbers. A message is reordered if it first arrives after a
 * later one. Not thread-safe.
 */
public final class SequenceCheck {
    /**
     * A missing number is declared lost once a number arrives that is higher by at least this much. If it still
     * arrives, it counts as repeated.
     */
    private static final int WINDOW_NUMBERS = 1 << 24;

    /** All smaller numbers have arrived or have been declared lost. */
    private long lowWaterMark;

    private long next;
    private long received;
    private long repeated;
    private long reordered;
    private long declaredLost;
    /** Bit i is set if the number {@code lowWaterMark + i} has arrived. */
    private BitSet arrivedBits = new BitSet();

    /** Creates a check that expects the given number first. Smaller numbers count as repeated. */
    public SequenceCheck(long first) {
        lowWaterMark = first;
        next = first;
    }

    /**
     * Records a received sequence number.
     *
     * @return whether the number is new
     */
    public boolean accept(long number) {
        if (number == next && lowWaterMark == next) {
            lowWaterMark++;
            next++;
            received++;
            return true;
        }
        return acceptUnexpected(number);
    }

    private boolean acceptUnexpected(long number) {
        if (number < lowWaterMark || (number < next && arrivedBits.get((int) (number - lowWaterMark)))) {
            repeated++;
            return false;
        }
        if (number - lowWaterMark >= WINDOW_NUMBERS) {
            declareMissingLostBelow(number - WINDOW_NUMBERS + 1);
        }
        arrivedBits.set((int) (number - lowWaterMark));
        received++;
        if (number < next) {
            reordered++;
        }
        next = Math.max(next, number + 1);
        advanceWindow(arrivedBits.nextClearBit(0));
        return true;
    }

    private void declareMissingLostBelow(long newLowWaterMark) {
        long skipped = newLowWaterMark - lowWaterMark;
        int arrived = arrivedBits
                .get(0, (int) Math.min(skipped, arrivedBits.length()))
                .cardinality();
        declaredLost += skipped - arrived;
        arrivedBits = arrivedBits.get((int) Math.min(skipped, arrivedBits.length()), arrivedBits.length());
        lowWaterMark = newLowWaterMark;
        next = Math.max(next, lowWaterMark);
    }

    private void advanceWindow(int count) {
        if (count > 0) {
            lowWaterMark += count;
            arrivedBits = arrivedBits.get(count, Math.max(count, arrivedBits.length()));
            next = Math.max(next, lowWaterMark);
        }
    }

    /** Returns the highest received number plus one; initially, the first expected number. */
    public long next() {
        return next;
    }

    /** Returns the number of distinct messages. */
    public long received() {
        return received;
    }

    /** Returns the number of missing messages, given the last published number plus one. */
    public long lost(long end) {
        long missing = declaredLost + Math.max(0, end - lowWaterMark) - arrivedBits.cardinality();
        return Math.max(0, missing);
    }

    public long repeated() {
        return repeated;
    }

    public long reordered() {
        return reordered;
    }
}
