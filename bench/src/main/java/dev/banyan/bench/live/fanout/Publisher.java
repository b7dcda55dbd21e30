package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.MessageLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Publishes numbered messages on a thread of its own: as fast as they are taken, or at a fixed rate. */
final class Publisher {
    /** As short as Linux parks a thread unless told otherwise. */
    private static final long ROOM_CHECK_NANOS = 50_000;
    /** A subscriber that gets nothing for so long, while messages wait for it, gets nothing more. */
    private static final Duration STANDSTILL_MAX = Duration.ofSeconds(30);

    private final Peer peer;
    private final ByteBuffer message;
    private final Positions positions;
    private @Nullable Thread thread;
    private volatile boolean stopped;
    private volatile @Nullable Exception failure;
    private long number;
    private long slowest;

    /** @param positions of the subscribers */
    Publisher(Peer peer, int sizeBytes, Positions positions) {
        this.peer = peer;
        this.positions = positions;
        message = ByteBuffer.allocate(sizeBytes);
    }

    /** Begins to publish; every subscriber has told its position. */
    void start(Pace pace) {
        stopped = false;
        Thread started = new Thread(() -> run(pace), "publisher");
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    private void run(Pace pace) {
        slowest = positions.slowest();
        try {
            if (pace.perSecond() == 0) {
                publishAsTaken(pace.aheadMax());
            } else {
                publishAtRate(pace);
            }
            peer.flush();
        } catch (Exception e) {
            failure = e;
        }
    }

    private void publishAsTaken(int aheadMax) throws Exception {
        while (!stopped) {
            if (awaitRoom(aheadMax)) {
                publish(System.nanoTime());
            }
        }
    }

    /** The time of a message is when it was due, however late it is published. */
    private void publishAtRate(Pace pace) throws Exception {
        long begin = System.nanoTime();
        for (long count = 0; !stopped; ) {
            long now = System.nanoTime();
            long due = due(begin, count, pace.perSecond());
            if (due > now) {
                peer.flush();
                LockSupport.parkNanos(due - System.nanoTime());
            }
            while (due <= now && awaitRoom(pace.aheadMax())) {
                publish(due);
                due = due(begin, ++count, pace.perSecond());
            }
        }
    }

    private static long due(long begin, long count, long perSecond) {
        return begin + count * TimeUnit.SECONDS.toNanos(1) / perSecond;
    }

    /**
     * Waits until the slowest subscriber is near enough.
     *
     * @param aheadMax 0 = it never waits
     * @return false if the publisher is to stop
     * @throws IOException if a subscriber gets nothing more
     */
    private boolean awaitRoom(int aheadMax) throws Exception {
        if (aheadMax == 0 || number - slowest < aheadMax) {
            return true;
        }
        slowest = positions.slowest();
        if (number - slowest < aheadMax) {
            return true;
        }
        peer.flush();
        long since = System.nanoTime();
        while (!stopped) {
            LockSupport.parkNanos(ROOM_CHECK_NANOS);
            long before = slowest;
            slowest = positions.slowest();
            if (number - slowest < aheadMax) {
                return true;
            }
            if (slowest > before) {
                since = System.nanoTime();
            } else if (System.nanoTime() - since > STANDSTILL_MAX.toNanos()) {
                throw new IOException("a subscriber received nothing for " + STANDSTILL_MAX.toSeconds() + " s while "
                        + (number - slowest) + " messages were in flight; they were lost");
            }
        }
        return false;
    }

    private void publish(long sentNanos) throws Exception {
        MessageLayout.write(message, 0, number++, sentNanos);
        message.clear();
        peer.publish(message);
    }

    /** @throws Exception what ended the publishing, if anything did */
    void check() throws Exception {
        Exception failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    /**
     * Stops publishing.
     *
     * @return the number after the last that was published
     */
    long stop() throws Exception {
        stopped = true;
        Thread running = thread;
        if (running != null) {
            running.join();
        }
        check();
        return number;
    }
}
