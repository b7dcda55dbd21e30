package dev.banyan.bench.live;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Time that passes because it is what is measured. */
public final class Pause {
    private Pause() {}

    /**
     * Sleeps for the given time.
     *
     * @throws BenchException if the thread is interrupted
     */
    public static void of(Duration time) {
        until(System.nanoTime() + time.toNanos());
    }

    /**
     * Sleeps until {@link System#nanoTime} reaches the given value.
     *
     * @throws BenchException if the thread is interrupted
     */
    public static void until(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.currentThread().isInterrupted()) {
                throw new BenchException("interrupted");
            }
        }
    }
}
