package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.threads.SerialExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** Runs the tasks of a store one at a time. A long task can let the others proceed between its steps. Tasks must not fail. */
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

    /** Queues a task that never runs between the steps of a long task, such as one that closes the database. */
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
