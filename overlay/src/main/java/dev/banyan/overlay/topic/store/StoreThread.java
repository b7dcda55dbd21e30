package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.threads.SerialExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** Runs a store's tasks one at a time. A long task can yield with {@link #runPending}. Tasks must not throw. */
final class StoreThread implements Executor {
    private final Executor serial;

    /** Bounded by the limits of {@link TopicStore} on requests and writes. */
    private final Queue<Runnable> pending = new ConcurrentLinkedQueue<>();

    StoreThread(Executor threads) {
        this.serial = new SerialExecutor(threads);
    }

    @Override
    public void execute(Runnable task) {
        pending.add(task);
        serial.execute(this::runNext);
    }

    /** Queues a task that {@link #runPending} never runs: a long task, or one that closes the database. */
    void executeExclusive(Runnable task) {
        serial.execute(task);
    }

    /** Runs the tasks that are waiting now. Call from a task of {@link #executeExclusive}, outside a transaction. */
    void runPending() {
        for (int left = pending.size(); left > 0; left--) {
            runNext();
        }
    }

    private void runNext() {
        Runnable task = pending.poll();
        if (task != null) {
            task.run();
        }
    }
}
