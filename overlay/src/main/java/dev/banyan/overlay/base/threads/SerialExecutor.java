package dev.banyan.overlay.base.threads;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs tasks one at a time and in order, on an executor that may have many threads. Thread-safe. */
public final class SerialExecutor implements Executor {
    private final Executor executor;
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private boolean isRunning;
    private @Nullable Thread runner;

    public SerialExecutor(Executor executor) {
        this.executor = executor;
    }

    /** Queues a task, which must not throw. */
    @Override
    public void execute(Runnable task) {
        synchronized (queue) {
            queue.add(task);
            if (isRunning) {
                return;
            }
            isRunning = true;
        }
        executor.execute(this::runAll);
    }

    /** Returns whether the caller is a task of this executor, which must not wait for a later one. */
    public boolean isCurrentThread() {
        synchronized (queue) {
            return Thread.currentThread().equals(runner);
        }
    }

    private void runAll() {
        for (Runnable task = next(); task != null; task = next()) {
            task.run();
        }
    }

    private @Nullable Runnable next() {
        synchronized (queue) {
            Runnable next = queue.poll();
            isRunning = next != null;
            runner = isRunning ? Thread.currentThread() : null;
            return next;
        }
    }
}
