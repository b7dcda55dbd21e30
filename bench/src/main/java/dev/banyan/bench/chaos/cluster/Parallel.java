package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.PartProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs blocking work on threads of its own, and passes its failures on. */
public final class Parallel {
    /** Every step of a run has a shorter timeout of its own. */
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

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

    /** Starts a daemon thread. The future fails if the task does. */
    public static CompletableFuture<Void> start(String name, Task task) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        throw new BenchException(name + " failed: " + e, e);
                    }
                },
                work -> {
                    Thread thread = new Thread(work, name);
                    thread.setDaemon(true);
                    thread.start();
                });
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
        tasks.forEach(task -> PartProcess.join(task, "a step of the run", TIMEOUT));
    }
}
