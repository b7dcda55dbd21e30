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
    /** A safety net for {@link #join}; every step of a benchmark run has its own, shorter timeout. */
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

    /** Runs a task on a new daemon thread. An I/O error is logged and ends the thread. */
    public static Thread startDaemon(String name, Task task) {
        return Thread.ofPlatform().name(name).daemon().start(() -> {
            try {
                task.run();
            } catch (IOException e) {
                LOG.warn("thread {} stopped", name, e);
            }
        });
    }

    /** Returns an executor that runs its tasks in order, and has a thread only while it is in use. */
    public static Executor serialExecutor(String name) {
        return new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name(name).daemon().factory());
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
                work -> startDaemon(name, work::run));
    }

    /**
     * Runs an action for all items at once, and waits for all actions to end.
     *
     * @throws BenchException if an action fails; the actions for later items may then still be running
     */
    public static <T> void forEach(List<T> items, Action<T> action) {
        String name = Thread.currentThread().getName();
        join(items.stream().map(item -> start(name, () -> action.run(item))).toList());
    }

    /**
     * Waits for the tasks in order, and stops waiting at the first that has failed.
     *
     * @throws BenchException if a task fails
     */
    public static void join(List<CompletableFuture<Void>> tasks) {
        tasks.forEach(task -> Await.result(task, "a step of the run", TIMEOUT));
    }
}
