package dev.banyan.bench.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Sleeps, and throws a {@link BenchException} if the thread is interrupted. */
public final class Pause {
    private Pause() {}

    public static void of(Duration time) {
        until(System.nanoTime() + time.toNanos());
    }

    /** Sleeps until {@link System#nanoTime} reaches the given value. */
    public static void until(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.currentThread().isInterrupted()) {
                throw new BenchException("interrupted");
            }
        }
    }
}
