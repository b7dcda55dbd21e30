package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.harness.BenchException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A phase of a run, such as fault injection. Ending it wakes the threads in {@link #sleepUnlessEnded}. Thread-safe. */
public final class Period {
    private final CountDownLatch ended = new CountDownLatch(1);

    public void end() {
        ended.countDown();
    }

    public boolean ended() {
        return ended.getCount() == 0;
    }

    /** Waits for the given time, or until the period ends. Returns false if it has ended. */
    public boolean sleepUnlessEnded(Duration time) {
        try {
            return !ended.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw BenchException.interrupted(e);
        }
    }
}
