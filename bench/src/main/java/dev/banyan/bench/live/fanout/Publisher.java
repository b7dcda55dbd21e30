package dev.banyan.bench.live.fanout;

import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.live.MessageLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Publishes numbered messages on its own thread, at a given {@link Pace}. */
final class Publisher {
    /** Linux's default timer slack, and so the shortest effective sleep. */
    private static final long POLL_NANOS = 50_000;
    /** Publishing fails if the slowest subscriber lags by {@link Pace#aheadMax} and does not advance for this long. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    private final Peer peer;
    private final ByteBuffer message;
    private final Positions positions;
    private @Nullable Thread thread;
    private volatile boolean stopped;
    private volatile @Nullable Exception failure;
    private long nextNumber;
    private long slowestPosition;

    Publisher(Peer peer, int sizeBytes, Positions positions) {
        this.peer = peer;
        this.positions = positions;
        message = ByteBuffer.allocate(sizeBytes);
    }

    /** Starts publishing. Every subscriber must have recorded its next message number in {@link Positions}. */
    void start(Pace pace) {
        stopped = false;
        thread = Parallel.startDaemon("publisher", () -> run(pace));
    }

    private void run(Pace pace) {
        slowestPosition = positions.slowest();
        try {
            if (pace.perSecond() == 0) {
                publishUnpaced(pace.aheadMax());
            } else {
                publishAtRate(pace);
            }
            peer.flush();
        } catch (Exception e) {
            failure = e;
        }
    }

    private void publishUnpaced(int aheadMax) throws Exception {
        while (!stopped) {
            if (awaitRoom(aheadMax)) {
                publish(System.nanoTime());
            }
        }
    }

    /** A message carries its scheduled time, however late it is published. This avoids coordinated omission. */
    private void publishAtRate(Pace pace) throws Exception {
        long begin = System.nanoTime();
        for (long count = 0; !stopped; ) {
            long now = System.nanoTime();
            long dueNanos = scheduledNanos(begin, count, pace.perSecond());
            if (dueNanos > now) {
                peer.flush();
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            while (dueNanos <= now && awaitRoom(pace.aheadMax())) {
                publish(dueNanos);
                dueNanos = scheduledNanos(begin, ++count, pace.perSecond());
            }
        }
    }

    private static long scheduledNanos(long begin, long count, long perSecond) {
        return begin + count * TimeUnit.SECONDS.toNanos(1) / perSecond;
    }

    /**
     * Waits until the slowest subscriber is within the window, and returns false if the publisher is stopped first.
     *
     * @param aheadMax the window: the most messages by which the publisher may lead; 0 for no limit
     * @throws IOException if a subscriber stalls
     */
    private boolean awaitRoom(int aheadMax) throws Exception {
        if (aheadMax == 0 || nextNumber - slowestPosition < aheadMax) {
            return true;
        }
        slowestPosition = positions.slowest();
        if (nextNumber - slowestPosition < aheadMax) {
            return true;
        }
        peer.flush();
        long lastProgressNanos = System.nanoTime();
        while (!stopped) {
            LockSupport.parkNanos(POLL_NANOS);
            long before = slowestPosition;
            slowestPosition = positions.slowest();
            if (nextNumber - slowestPosition < aheadMax) {
                return true;
            }
            if (slowestPosition > before) {
                lastProgressNanos = System.nanoTime();
            } else if (System.nanoTime() - lastProgressNanos > STALL_TIMEOUT.toNanos()) {
                throw new IOException("a subscriber received nothing for " + STALL_TIMEOUT.toSeconds() + " s while "
                        + (nextNumber - slowestPosition) + " messages were in flight; they were lost");
            }
        }
        return false;
    }

    private void publish(long sentNanos) throws Exception {
        MessageLayout.write(message, 0, nextNumber++, sentNanos);
        message.clear();
        peer.publish(message);
    }

    /** Throws the exception that ended the publishing thread, if any. */
    void throwIfFailed() throws Exception {
        Exception failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    /** Stops publishing, and returns the last published number plus one. */
    long stop() throws Exception {
        stopped = true;
        Thread running = thread;
        if (running != null) {
            running.join();
        }
        throwIfFailed();
        return nextNumber;
    }
}
