package dev.banyan.overlay.fetch;

import dev.banyan.overlay.group.GroupContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded pool for tasks that can block for as long as a download lasts. It has no queue, because a waiting task could be the one that the running
 * tasks wait for. Idle threads exit. Any thread.
 */
final class FetchPool implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(FetchPool.class);
    private static final long IDLE_SECONDS = 60;

    private final ThreadPoolExecutor threads;

    /** @param work what the threads do, for the message of a rejection */
    FetchPool(String threadName, int threadsMax, String work) {
        this.threads = new ThreadPoolExecutor(
                0,
                threadsMax,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new DefaultThreadFactory(threadName, true),
                (task, pool) -> {
                    throw new RejectedExecutionException(
                            pool.isShutdown()
                                    ? GroupContext.STOPPED
                                    : "this node is at its limit of " + threadsMax + " concurrent " + work
                                            + "; try again later");
                });
    }

    /** Runs a task, or throws a {@link RejectedExecutionException} whose message is meant for users. */
    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Runs a task that may be skipped, unless the pool is full or closed. */
    void offer(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("skipping a task: {}", e.getMessage());
        }
    }

    /** Interrupts the running tasks. */
    void close() {
        threads.shutdownNow();
    }
}
