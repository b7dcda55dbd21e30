package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the disk tasks of one file transfer to the node's pool of disk threads, and queues them while the pool is
 * full. Used on the transfer's event loop only, where the callbacks also run.
 *
 * <p>The queue needs no limit of its own, because the transfer bounds the work that it submits. That work is the
 * received chunks that fit in the window, the chunks assigned to links, and digest pages.
 */
final class DiskQueue {
    private static final Logger LOG = LoggerFactory.getLogger(DiskQueue.class);
    private static final long RETRY_MILLIS = 2;

    private final DiskPool pool;
    private final EventExecutor loop;
    private final Consumer<TransferEvent.DiskTaskEnded> actor;
    private final Deque<Task<?>> waiting = new ArrayDeque<>();
    private int running;
    private boolean isRetryScheduled;
    private Runnable idleCallback = () -> {};

    /** @param actor receives the result of each task, on any thread, and passes it to {@link #complete} */
    DiskQueue(DiskPool pool, EventExecutor loop, Consumer<TransferEvent.DiskTaskEnded> actor) {
        this.pool = pool;
        this.loop = loop;
        this.actor = actor;
    }

    /** Blocking work that may fail with a {@link StoreException}. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws StoreException;
    }

    @FunctionalInterface
    interface Action {
        void run() throws StoreException;
    }

    /**
     * Runs {@code work} on the disk pool, and then {@code done} or {@code failed} on the event loop. If the pool is closed, only {@code
     * failed} runs.
     */
    <T> void run(Work<T> work, Consumer<T> done, Consumer<StoreException> failed) {
        waiting.add(new Task<>(work, done, failed));
        submitWaiting();
    }

    /** As {@link #run}, for work without a result. */
    void runAction(Action action, Runnable done, Consumer<StoreException> failed) {
        run(
                () -> {
                    action.run();
                    return true;
                },
                _ -> done.run(),
                failed);
    }

    /** The most tasks of one kind that a caller should run at once, so that threads remain for other kinds of work. */
    int concurrencyPerKind() {
        return Math.max(1, pool.threads() / 2);
    }

    /** The number of queued and running tasks. */
    int pendingCount() {
        return running + waiting.size();
    }

    /**
     * Runs the callback once on the event loop, as soon as no task is pending, which may be immediately. Replaces any
     * earlier callback that has not run yet.
     */
    void whenIdle(Runnable callback) {
        idleCallback = callback;
        notifyIfIdle();
    }

    private void submitWaiting() {
        while (!waiting.isEmpty()) {
            Task<?> task = waiting.element();
            if (pool.offer(() -> execute(task))) {
                waiting.remove();
                running++;
            } else if (pool.isClosed()) {
                waiting.remove();
                running++;
                StoreException stopping = new StoreException(StoreException.Kind.IO, "the node is stopping");
                actor.accept(new TransferEvent.DiskTaskEnded(this, () -> task.failed.accept(stopping)));
            } else {
                retryLater();
                return;
            }
        }
    }

    private void retryLater() {
        // If any task of this queue is running, its completion triggers the retry.
        if (running == 0 && !isRetryScheduled) {
            isRetryScheduled = true;
            var _ = loop.schedule(
                    () -> {
                        isRetryScheduled = false;
                        submitWaiting();
                    },
                    RETRY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private <T> void execute(Task<T> task) {
        Runnable result;
        try {
            T value = task.work.run();
            result = () -> task.done.accept(value);
        } catch (StoreException e) {
            result = () -> task.failed.accept(e);
        } catch (RuntimeException | Error e) {
            LOG.error("a disk task of a transfer failed unexpectedly", e);
            StoreException failure = new StoreException(StoreException.Kind.IO, "disk task failed: " + e, e);
            result = () -> task.failed.accept(failure);
        }
        actor.accept(new TransferEvent.DiskTaskEnded(this, result));
    }

    /** Completes a task on the event loop after the actor has stopped, unless the loop has shut down too. Any thread. */
    void completeWithoutActor(Runnable result) {
        try {
            loop.execute(() -> complete(result));
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has shut down", e);
        }
    }

    /** Runs the callback of a task that has ended. */
    void complete(Runnable result) {
        running--;
        try {
            result.run();
        } finally {
            submitWaiting();
            notifyIfIdle();
        }
    }

    private void notifyIfIdle() {
        if (pendingCount() == 0) {
            Runnable callback = idleCallback;
            idleCallback = () -> {};
            callback.run();
        }
    }

    private record Task<T>(Work<T> work, Consumer<T> done, Consumer<StoreException> failed) {}
}
