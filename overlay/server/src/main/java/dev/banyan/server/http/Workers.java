package dev.banyan.server.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The daemon threads that run an {@link HttpServer}'s handlers. A task goes to an idle thread if there is one,
 * otherwise to a new thread, and waits only while {@code runningMax} tasks run. The queue is outside the executor,
 * because a {@link ThreadPoolExecutor} with a queue starts new threads up to its limit even if some are idle.
 * Thread-safe.
 */
final class Workers {
    private static final int IDLE_SECONDS = 10;

    private final int runningMax;
    private final ThreadPoolExecutor threads;

    /** Bounded by the number of connections: each has at most one entry, which is removed when the connection closes. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private int runningCount;

    Workers(String name, int runningMax) {
        this.runningMax = runningMax;
        // The executor needs no thread limit, because startNext() enforces runningMax. Tasks that arrive after the
        // shutdown are discarded, as their connections are closed.
        this.threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new DefaultThreadFactory(name, true),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Runs a task now, or after those that are already waiting. */
    synchronized void execute(Runnable task) {
        waiting.add(task);
        startNext();
    }

    /** Withdraws a task unless it has started. */
    synchronized void remove(Runnable task) {
        waiting.remove(task);
    }

    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Starts no further task, and interrupts none. */
    void shutdown() {
        threads.shutdown();
    }

    private void startNext() {
        if (runningCount < runningMax && !waiting.isEmpty()) {
            Runnable task = waiting.remove();
            threads.execute(() -> run(task));
            runningCount++;
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } finally {
            synchronized (this) {
                runningCount--;
                startNext();
            }
        }
    }
}
