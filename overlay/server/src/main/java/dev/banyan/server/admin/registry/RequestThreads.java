package dev.banyan.server.admin.registry;

import dev.banyan.server.access.GrantShares;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Runs each registry request on its own thread. No single access grant can take all the threads. Thread-safe. */
final class RequestThreads implements AutoCloseable {
    /** High enough for the image builder Jib, which uploads all layers of an image at once. */
    static final int PER_GRANT_MAX = 128;

    static final int TOTAL_MAX = 384;

    private final ThreadFactory threadFactory = new DefaultThreadFactory("banyan-registry", true);
    private final ExecutorService workers = Executors.newCachedThreadPool(threadFactory);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(threadFactory);
    private final GrantShares runningByGrant = new GrantShares(PER_GRANT_MAX, TOTAL_MAX);

    /** Starts the request on a thread. Returns false instead if a limit has been reached, or after {@link #close}. */
    synchronized boolean tryRun(String grant, Runnable request) {
        if (workers.isShutdown() || !runningByGrant.tryAdd(grant, 1)) {
            return false;
        }
        workers.execute(() -> {
            try {
                request.run();
            } finally {
                runningByGrant.release(grant, 1);
            }
        });
        return true;
    }

    /** Runs a task at an interval until {@link #close}. The task must not throw, or it is never run again. */
    void repeat(Duration interval, Runnable task) {
        var _ = timer.scheduleWithFixedDelay(task, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Interrupts the requests in progress. */
    @Override
    public synchronized void close() {
        timer.shutdownNow();
        workers.shutdownNow();
    }
}
