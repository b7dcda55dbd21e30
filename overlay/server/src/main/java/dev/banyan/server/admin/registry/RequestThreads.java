package dev.banyan.server.admin.registry;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Runs each registry request on a thread of its own, within a limit for each grant, so that no grant can take all of them. Thread-safe. */
final class RequestThreads implements AutoCloseable {
    /** Jib uploads all layers of an image at once. */
    static final int PER_GRANT_MAX = 128;

    static final int TOTAL_MAX = 384;

    private final ThreadFactory threads = new DefaultThreadFactory("banyan-registry", true);
    private final ExecutorService workers = Executors.newCachedThreadPool(threads);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(threads);

    /** By grant. Guarded by this object. */
    private final Map<String, Integer> running = new HashMap<>();

    /** Returns false, and does not run the request, at a limit or after {@link #close}. */
    synchronized boolean tryRun(String grant, Runnable request) {
        if (workers.isShutdown()
                || running.getOrDefault(grant, 0) >= PER_GRANT_MAX
                || running.values().stream().mapToInt(Integer::intValue).sum() >= TOTAL_MAX) {
            return false;
        }
        running.merge(grant, 1, Integer::sum);
        workers.execute(() -> {
            try {
                request.run();
            } finally {
                ended(grant);
            }
        });
        return true;
    }

    private synchronized void ended(String grant) {
        running.computeIfPresent(grant, (key, count) -> count == 1 ? null : count - 1);
    }

    /** Runs a task, which must not fail, at an interval until {@link #close}. */
    void repeat(Duration interval, Runnable task) {
        var unused =
                timer.scheduleWithFixedDelay(task, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Interrupts the requests in progress. */
    @Override
    public synchronized void close() {
        timer.shutdownNow();
        workers.shutdownNow();
    }
}
