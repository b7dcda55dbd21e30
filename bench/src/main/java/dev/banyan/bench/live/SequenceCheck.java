package dev.banyan.bench.live;

import java.util.BitSet;

/**
 * Counts lost, repeated and reordered messages by their sequence numbers. A message is reordered if it first arrives after a
 * later one. Not thread-safe.
 */
public final class SequenceCheck {
    /** A missing number counts as lost once a number arrives that is higher by at least this much. */
    private static final int WINDOW_NUMBERS = 1 << 24;

    /** All smaller numbers have arrived or count as lost. */
    private long lowWaterMark;

    private long next;
    private long received;
    private long repeated;
    private long reordered;
    private long givenUp;
    /** Bit i is set if the number {@code lowWaterMark + i} has arrived. */
    private BitSet ahead = new BitSet();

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
        if (number < lowWaterMark || (number < next && ahead.get((int) (number - lowWaterMark)))) {
            repeated++;
            return false;
        }
        if (number - lowWaterMark >= WINDOW_NUMBERS) {
            giveUpBelow(number - WINDOW_NUMBERS + 1);
        }
        ahead.set((int) (number - lowWaterMark));
        received++;
        if (number < next) {
            reordered++;
        }
        next = Math.max(next, number + 1);
        advanceWindow(ahead.nextClearBit(0));
        return true;
    }

    private void giveUpBelow(long begin) {
        long passed = begin - lowWaterMark;
        int arrived = ahead.get(0, (int) Math.min(passed, ahead.length())).cardinality();
        givenUp += passed - arrived;
        ahead = ahead.get((int) Math.min(passed, ahead.length()), ahead.length());
        lowWaterMark = begin;
        next = Math.max(next, lowWaterMark);
    }

    private void advanceWindow(int count) {
        if (count > 0) {
            lowWaterMark += count;
            ahead = ahead.get(count, Math.max(count, ahead.length()));
            next = Math.max(next, lowWaterMark);
        }
    }

    /** Returns the highest received number plus one. */
    public long next() {
        return next;
    }

    /** Returns the number of distinct messages. */
    public long received() {
        return received;
    }

    /** Returns the number of missing messages, given the last published number plus one. */
    public long lost(long end) {
        long missing = givenUp + Math.max(0, end - lowWaterMark) - ahead.cardinality();
        return Math.max(0, missing);
    }

    public long repeated() {
        return repeated;
    }

    public long reordered() {
        return reordered;
    }
}
