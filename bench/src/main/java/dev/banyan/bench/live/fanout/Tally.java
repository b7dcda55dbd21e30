package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.Latencies;
import dev.banyan.bench.live.MessageLayout;
import dev.banyan.bench.live.SequenceCheck;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * What a subscriber counts. Any thread; the one that counts messages makes room for whoever asks, since it would else take the lock again and
 * again.
 */
final class Tally implements Peer.Receiver {
    private final Latencies latencies = new Latencies();
    private SequenceCheck sequence = new SequenceCheck(0);
    private final AtomicInteger asking = new AtomicInteger();
    private final LongConsumer progress;
    private boolean timed;
    private long unmarked;
    private boolean begun;
    private long firstAtNanos;

    /** @param progress is told the number after the greatest that came, under the lock */
    Tally(LongConsumer progress) {
        this.progress = progress;
    }

    /**
     * What came.
     *
     * @param received since the turn began
     * @param next the number after the greatest that came
     * @param latencies of the window, as {@link Latencies#encoded} writes them
     * @param begun whether any message ever came
     * @param firstAtNanos when the first one came, by {@link System#nanoTime}
     */
    record State(long received, long next, String latencies, boolean begun, long firstAtNanos) {}

    /**
     * What was wrong.
     *
     * @param lost numbers of the turn that did not come
     * @param repeated messages that came again
     * @param reordered messages that came after later ones
     */
    record Flaws(long lost, long repeated, long reordered) {}

    /** Begins a turn: the first message that counts has that number. */
    void expect(long first) {
        ask(() -> {
            sequence = new SequenceCheck(first);
            timed = false;
            latencies.clear();
            unmarked = first;
            progress.accept(first);
            return first;
        });
    }

    @Override
    // Lets a reader take the lock, which this thread would otherwise monopolize.
    @SuppressWarnings("ThreadPriorityCheck")
    public void received(ByteBuffer buffer, int offset) {
        while (asking.get() > 0) {
            Thread.yield();
        }
        count(buffer, offset);
    }

    private synchronized void count(ByteBuffer buffer, int offset) {
        long number = MessageLayout.number(buffer, offset);
        if (number < unmarked) {
            return; // of an earlier turn
        }
        if (!begun) {
            begun = true;
            firstAtNanos = System.nanoTime();
        }
        if (sequence.accept(number) && timed) {
            latencies.add(System.nanoTime() - MessageLayout.sentNanos(buffer, offset));
        }
        progress.accept(sequence.next());
    }

    /** Begins the window. */
    State begin(boolean withLatencies) {
        return ask(() -> {
            timed = withLatencies;
            latencies.clear();
            return state("");
        });
    }

    /** Ends the window. */
    State end() {
        return ask(() -> {
            timed = false;
            return state(latencies.encoded());
        });
    }

    private State state(String delays) {
        return new State(sequence.received(), sequence.next(), delays, begun, firstAtNanos);
    }

    /** Whether all up to a number came, or one that is greater. */
    boolean reached(long end) {
        return ask(() -> sequence.next() >= end);
    }

    Flaws flaws(long end) {
        return ask(() -> new Flaws(sequence.lost(end), sequence.repeated(), sequence.reordered()));
    }

    private <T> T ask(Supplier<T> question) {
        asking.incrementAndGet();
        try {
            synchronized (this) {
                return question.get();
            }
        } finally {
            asking.decrementAndGet();
        }
    }
}
