package dev.banyan.bench.demo;

import dev.banyan.bench.harness.BenchException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A timeout that has started to run, on the monotonic clock. */
final class Deadline {
    private final Duration total;
    private final long endNanos;

    private Deadline(Duration total, long endNanos) {
        this.total = total;
        this.endNanos = endNanos;
    }

    static Deadline after(Duration total) {
        return new Deadline(total, System.nanoTime() + total.toNanos());
    }

    /** Returns the earlier of this deadline and one that is {@code time} from now. */
    Deadline atMost(Duration time) {
        return remainingNanos() < time.toNanos() ? this : after(time);
    }

    /** Returns the original length of the timeout. */
    Duration total() {
        return total;
    }

    boolean passed() {
        return remainingNanos() <= 0;
    }

    /** Returns the time left, or 0 once the deadline has passed. */
    long remainingNanos() {
        return Math.max(0, endNanos - System.nanoTime());
    }

    /**
     * Sleeps for {@code time}, or until the deadline if that is earlier.
     *
     * @throws BenchException if the thread is interrupted
     */
    void pause(Duration time) {
        LockSupport.parkNanos(Math.min(time.toNanos(), remainingNanos()));
        if (Thread.currentThread().isInterrupted()) {
            throw new BenchException("the demo was interrupted");
        }
    }
}
