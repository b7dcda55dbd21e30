package dev.banyan.bench.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs blocking work on daemon threads. */
public final class Parallel {
    /** Every step of a run has a shorter timeout of its own. */
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private static final Logger LOG = LoggerFactory.getLogger(Parallel.class);

    private Parallel() {}

    /** Work without a result. */
    @FunctionalInterface
    public interface Task {
        void run() throws IOException;
    }

    /** Work on one item. */
    @FunctionalInterface
    public interface Action<T> {
        void run(T item) throws IOException;
    }

    /** Starts a thread that logs an I/O error and then ends. */
    public static Thread daemon(String name, Task task) {
        Thread thread = newThread(name, () -> {
            try {
                task.run();
            } catch (IOException e) {
                LOG.warn("thread {} stopped", name, e);
            }
        });
        thread.start();
        return thread;
    }

    /** Returns an executor that runs its tasks in order, and has a thread only while it is in use. */
    public static Executor serial(String name) {
        return new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> newThread(name, task));
    }

    /** Returns a daemon thread that has not started. */
    public static Thread newThread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Starts a thread. The future fails if the task does. */
    public static CompletableFuture<Void> start(String name, Task task) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        throw new BenchException(name + " failed: " + e, e);
                    }
                },
                work -> daemon(name, work::run));
    }

    /**
     * Runs an action for all items at once, and waits for them.
     *
     * @throws BenchException if one fails
     */
    public static <T> void forEach(List<T> items, Action<T> action) {
        String name = Thread.currentThread().getName();
        join(items.stream().map(item -> start(name, () -> action.run(item))).toList());
    }

    /**
     * Waits for tasks.
     *
     * @throws BenchException if one fails
     */
    public static void join(List<CompletableFuture<Void>> tasks) {
        tasks.forEach(task -> Await.result(task, "a step of the run", TIMEOUT));
    }
}
