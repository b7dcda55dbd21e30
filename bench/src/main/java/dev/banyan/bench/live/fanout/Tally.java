package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.Latencies;
import dev.banyan.bench.live.MessageLayout;
import dev.banyan.bench.live.SequenceCheck;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Counts the messages that one subscriber receives, and records their latencies. Thread-safe. The receiving thread
 * yields while other threads wait for the lock, because the lock is unfair and they would otherwise starve.
 */
final class Tally implements Peer.Receiver {
    private final Latencies latencies = new Latencies();
    private SequenceCheck sequence = new SequenceCheck(0);
    private final AtomicInteger waiters = new AtomicInteger();
    private final LongConsumer progressListener;
    private boolean recordsLatency;
    private long firstNumber;
    private boolean begun;
    private long firstAtNanos;

    /** @param progressListener receives the highest received number plus one, under the lock */
    Tally(LongConsumer progressListener) {
        this.progressListener = progressListener;
    }

    /**
     * The counters at one moment.
     *
     * @param received the number of distinct messages since {@link #beginTurn}
     * @param latencies the latencies of the measurement window, {@linkplain Latencies#encoded encoded}; empty at its
     *     start
     * @param begun whether any message has ever arrived
     * @param firstAtNanos the {@link System#nanoTime} of the first arrival
     */
    record State(long received, String latencies, boolean begun, long firstAtNanos) {}

    /** The counts of {@link SequenceCheck} for one turn. */
    record Anomalies(long lost, long repeated, long reordered) {}

    /** Resets the counts whenever publishing starts in a turn. {@code first} is the number of the next message. */
    void beginTurn(long first) {
        locked(() -> {
            sequence = new SequenceCheck(first);
            recordsLatency = false;
            latencies.clear();
            firstNumber = first;
            progressListener.accept(first);
            return first;
        });
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // see the class comment
    public void received(ByteBuffer buffer, int offset) {
        while (waiters.get() > 0) {
            Thread.yield();
        }
        count(buffer, offset);
    }

    private synchronized void count(ByteBuffer buffer, int offset) {
        long number = MessageLayout.number(buffer, offset);
        if (number < firstNumber) {
            return; // a message of an earlier turn
        }
        if (!begun) {
            begun = true;
            firstAtNanos = System.nanoTime();
        }
        if (sequence.accept(number) && recordsLatency) {
            latencies.add(System.nanoTime() - MessageLayout.sentNanos(buffer, offset));
        }
        progressListener.accept(sequence.next());
    }

    State beginMeasurement(boolean withLatencies) {
        return locked(() -> {
            recordsLatency = withLatencies;
            latencies.clear();
            return state("");
        });
    }

    State endMeasurement() {
        return locked(() -> {
            recordsLatency = false;
            return state(latencies.encoded());
        });
    }

    private State state(String encodedLatencies) {
        return new State(sequence.received(), encodedLatencies, begun, firstAtNanos);
    }

    /** Returns whether a message numbered {@code end - 1} or higher has arrived. */
    boolean hasReached(long end) {
        return locked(() -> sequence.next() >= end);
    }

    Anomalies anomalies(long end) {
        return locked(() -> new Anomalies(sequence.lost(end), sequence.repeated(), sequence.reordered()));
    }

    private <T> T locked(Supplier<T> action) {
        waiters.incrementAndGet();
        try {
            synchronized (this) {
                return action.get();
            }
        } finally {
            waiters.decrementAndGet();
        }
    }
}
