package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread of a group's deployments or images. It exits when idle. Tasks may block on small writes. Thread-safe. */
public final class DeployThread implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(DeployThread.class);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** The queue is bounded by its producers: each has a limited number of tasks under way. */
    private final ThreadPoolExecutor executor;

    private final Map<Object, CompletableFuture<?>> pendingCalls = new ConcurrentHashMap<>();

    private final Set<Object> coalescedKeys = ConcurrentHashMap.newKeySet();

    private volatile boolean stopped;

    public DeployThread(String ownerName) {
        executor = ThreadPools.queueing(
                1,
                IDLE_TIMEOUT,
                new LinkedBlockingQueue<>(),
                LibraryThreads.factory("banyan-" + ownerName + "-deploy", true));
        executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Runs a task, unless the thread has been stopped. */
    @Override
    public void execute(Runnable task) {
        executor.execute(() -> {
            try {
                if (!stopped) {
                    task.run();
                }
            } catch (RuntimeException e) {
                LOG.error("a step of a deployment failed", e);
            }
        });
    }

    public void schedule(long delayNanos, Runnable task) {
        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, this)
                .execute(task);
    }

    /** Runs a task after a delay, which may be zero, unless a task with an equal key is still waiting. */
    public void coalesce(Object key, Duration delay, Runnable task) {
        if (coalescedKeys.add(key)) {
            delayedExecutorFor(delay).execute(() -> {
                coalescedKeys.remove(key);
                task.run();
            });
        }
    }

    private Executor delayedExecutorFor(Duration delay) {
        return delay.isZero() ? this : task -> schedule(delay.toNanos(), task);
    }

    /** Runs a task after a delay. The result fails if the thread is stopped first. */
    public <T> CompletableFuture<T> call(Duration delay, Supplier<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Object key = new Object();
        pendingCalls.put(key, result);
        var _ = result.completeAsync(task, delayedExecutorFor(delay)).whenComplete((_, _) -> pendingCalls.remove(key));
        if (stopped) {
            failPendingCalls();
        }
        return result;
    }

    boolean isStopped() {
        return stopped;
    }

    /** Drops all further tasks and fails the pending calls. Does not wait for the running task. */
    public void stop() {
        stopped = true;
        executor.shutdown();
        failPendingCalls();
    }

    private void failPendingCalls() {
        pendingCalls.values().forEach(result -> result.completeExceptionally(new OverlayException(GroupContext.LEFT)));
    }

    /** Waits up to {@link #STOP_TIMEOUT} for the running task to end. Call {@link #stop} first. */
    public void awaitStop() {
        if (ThreadPools.outlasts(executor, STOP_TIMEOUT)) {
            LOG.warn("a step of a deployment did not end within {}", Durations.format(STOP_TIMEOUT));
        }
    }
}
