package dev.banyan.bench.live.repair;

import dev.banyan.bench.live.SequenceCheck;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The arrival times of the messages of one run at one subscriber. Thread-safe. */
final class Arrivals {
    private static final int INITIAL_CAPACITY = 1 << 16;
    /** About 14 minutes of messages at the default rate. Later messages are counted, but their times are not recorded. */
    private static final int CAPACITY_MAX = 1 << 24;

    private long firstNumber;
    private SequenceCheck sequence = new SequenceCheck(0);
    /** Arrival times, indexed by the message number minus {@code firstNumber}; 0 if the message has not arrived. */
    private long[] arrivalNanos = new long[INITIAL_CAPACITY];

    private boolean timingStalls;
    private long stallStartNanos;
    private long longestStallNanos;

    /**
     * A subscriber's counts for one run.
     *
     * @param next the highest received message number plus one
     * @param longestStallMillis the longest time without a message between {@link #startStallTimer} and {@link #stopStallTimer}
     */
    record State(long received, long next, long lost, long repeated, long reordered, double longestStallMillis) {}

    /**
     * A receipt, which claims that all members have a message.
     *
     * @param atNanos when the publisher received the receipt
     * @param departed the members that are exempt from the claim
     */
    record Confirmed(long number, long atNanos, List<String> departed) {
        Confirmed {
            departed = List.copyOf(departed);
        }
    }

    /** Begins a run whose first message has the given number. */
    synchronized void beginRun(long number) {
        firstNumber = number;
        sequence = new SequenceCheck(number);
        Arrays.fill(arrivalNanos, 0);
        timingStalls = false;
        longestStallNanos = 0;
    }

    synchronized void startStallTimer(long nowNanos) {
        timingStalls = true;
        stallStartNanos = nowNanos;
        longestStallNanos = 0;
    }

    synchronized void arrived(long number, long nowNanos) {
        if (number < firstNumber) {
            return; // a message of an earlier run
        }
        if (timingStalls) {
            longestStallNanos = Math.max(longestStallNanos, nowNanos - stallStartNanos);
            stallStartNanos = nowNanos;
        }
        if (sequence.accept(number) && number - firstNumber < CAPACITY_MAX) {
            int index = (int) (number - firstNumber);
            if (index >= arrivalNanos.length) {
                arrivalNanos = Arrays.copyOf(
                        arrivalNanos, Math.min(CAPACITY_MAX, Math.max(2 * arrivalNanos.length, index + 1)));
            }
            arrivalNanos[index] = nowNanos;
        }
    }

    /** Counts the current silence as a stall, and stops measuring, so that the silence after the run does not count. */
    synchronized void stopStallTimer(long nowNanos) {
        if (timingStalls) {
            longestStallNanos = Math.max(longestStallNanos, nowNanos - stallStartNanos);
            timingStalls = false;
        }
    }

    synchronized boolean hasReached(long end) {
        return sequence.next() >= end;
    }

    /** @param end the last published number plus one */
    synchronized State state(long end) {
        return new State(
                sequence.received(),
                sequence.next(),
                sequence.lost(end),
                sequence.repeated(),
                sequence.reordered(),
                longestStallNanos / (double) TimeUnit.MILLISECONDS.toNanos(1));
    }

    /**
     * Counts the false receipts. A receipt is false if its message never arrived, or if the subscriber received nothing
     * for longer than {@code pauseMaxNanos} between the receipt and the message. Such a pause means that the
     * subscriber's node had nothing to deliver, and thus lacked the message.
     *
     * @param pauseMaxNanos the longest pause that may be due to CPU contention, and so does not make a receipt false
     */
    synchronized long countFalseReceipts(List<Confirmed> receipts, long pauseMaxNanos) {
        return receipts.stream()
                .filter(receipt -> isFalse(receipt, pauseMaxNanos))
                .count();
    }

    /** Returns the longest time by which a receipt preceded the arrival of its message; 0 if none did. */
    synchronized double maxReceiptLeadMillis(List<Confirmed> receipts) {
        long maxNanos = 0;
        for (Confirmed receipt : receipts) {
            long index = receipt.number() - firstNumber;
            if (index >= 0 && index < arrivalNanos.length && arrivalNanos[(int) index] != 0) {
                maxNanos = Math.max(maxNanos, arrivalNanos[(int) index] - receipt.atNanos());
            }
        }
        return maxNanos / (double) TimeUnit.MILLISECONDS.toNanos(1);
    }

    private boolean isFalse(Confirmed receipt, long pauseMaxNanos) {
        long index = receipt.number() - firstNumber;
        if (index < 0 || index >= CAPACITY_MAX) {
            return false; // the message is from an earlier run, or its arrival time was not recorded
        }
        long arrivedNanos = index < arrivalNanos.length ? arrivalNanos[(int) index] : 0;
        if (arrivedNanos == 0) {
            return true;
        }
        long later = arrivedNanos;
        for (int before = (int) index - 1; before >= 0 && later > receipt.atNanos(); before--) {
            // A lost message has no arrival time, and is counted elsewhere.
            long earlier = arrivalNanos[before] == 0 ? later : Math.max(arrivalNanos[before], receipt.atNanos());
            if (later - earlier > pauseMaxNanos) {
                return true;
            }
            later = earlier;
        }
        return later - receipt.atNanos() > pauseMaxNanos;
    }
}
