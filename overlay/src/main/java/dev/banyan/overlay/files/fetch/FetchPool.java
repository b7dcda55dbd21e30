package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import dev.banyan.overlay.group.GroupContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded thread pool for tasks that can block for as long as a download lasts. It has no queue, because it would
 * deadlock if all of its threads were waiting for queued tasks. Idle threads exit. Thread-safe.
 */
final class FetchPool implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(FetchPool.class);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);
    private static final long RETRY_MILLIS = 50;

    /** One minute of retries. */
    private static final int RETRIES_MAX = 1200;

    private static final class FullException extends RejectedExecutionException {
        private static final long serialVersionUID = 1;

        FullException(String message) {
            super(message);
        }
    }

    private final ThreadPoolExecutor threads;

    /** @param tasksDescription what the rejection message calls the tasks, such as "downloads" */
    FetchPool(String threadName, int threadsMax, String tasksDescription) {
        this.threads = ThreadPools.direct(threadsMax, IDLE_TIMEOUT, LibraryThreads.factory(threadName, true));
        threads.setRejectedExecutionHandler((_, pool) -> {
            throw pool.isShutdown()
                    ? new RejectedExecutionException(GroupContext.STOPPED)
                    : new FullException("this node is at its limit of " + threadsMax + " concurrent " + tasksDescription
                            + "; try again later");
        });
    }

    /** Runs a task, or throws a {@link RejectedExecutionException} whose message is meant for users. */
    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Runs a task, unless the pool is full or closed. Returns whether the task was accepted. */
    boolean offer(Runnable task) {
        try {
            threads.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("skipping a task: {}", e.getMessage());
            return false;
        }
    }

    /** Runs a step of work already begun. If the pool is full, retries for up to a minute without blocking a thread. */
    static <T> CompletableFuture<T> supplyWhenFree(Supplier<T> step, Executor pool) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(result, step, pool, RETRIES_MAX);
        return result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // completeAsync returns its receiver.
    private static <T> void attempt(CompletableFuture<T> result, Supplier<T> step, Executor pool, int retriesLeft) {
        try {
            result.completeAsync(step, pool);
        } catch (RejectedExecutionException e) {
            if (e instanceof FullException && retriesLeft > 0) {
                CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> attempt(result, step, pool, retriesLeft - 1));
            } else {
                result.completeExceptionally(e);
            }
        }
    }

    /** Interrupts the running tasks, and rejects new ones. */
    void close() {
        threads.shutdownNow();
    }
}
