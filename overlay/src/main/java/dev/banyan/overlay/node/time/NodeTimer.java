package dev.banyan.overlay.node.time;

import dev.banyan.overlay.base.threads.LeasedExecutor;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.Shared;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Creates the timers of a node. A timer has one thread, which sleeps until its next task is due. With {@code
 * banyan.light}, all timers of the JVM share one thread, so tasks must not block.
 */
public final class NodeTimer {
    /** A thread ends this long after its last task. */
    private static final long IDLE_SECONDS = 30;

    private static final Shared<ScheduledThreadPoolExecutor> SHARED =
            new Shared<>(() -> executor(daemon("banyan-shared-timer")), ScheduledThreadPoolExecutor::shutdownNow);

    private NodeTimer() {}

    /** Returns the timer for the tasks of a node outside its ActorSystem. The caller shuts it down. */
    public static ScheduledExecutorService of(String node, boolean shared) {
        return of(daemon("banyan-" + node + "-timer"), shared);
    }

    /** Returns a timer that the caller shuts down. A shared timer does not use {@code threadFactory}. */
    public static ScheduledExecutorService of(ThreadFactory threadFactory, boolean shared) {
        return shared ? new Lease() : executor(threadFactory);
    }

    /**
     * Returns the shortest delay of at least {@code delayNanos} that ends on a multiple of {@code gridNanos}. Tasks
     * that are due at the same multiple wake their thread only once.
     */
    public static long alignedDelay(long nowNanos, long delayNanos, long gridNanos) {
        return delayNanos + Math.floorMod(-(nowNanos + delayNanos), gridNanos);
    }

    private static ThreadFactory daemon(String name) {
        return task -> LibraryThreads.daemon(name, task);
    }

    private static ScheduledThreadPoolExecutor executor(ThreadFactory threadFactory) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, threadFactory);
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** One owner's use of the shared thread. After a shutdown, its tasks are dropped when they become due. */
    private static final class Lease extends LeasedExecutor<ScheduledThreadPoolExecutor>
            implements ScheduledExecutorService {
        Lease() {
            super(SHARED);
        }

        private ScheduledThreadPoolExecutor shared() {
            if (lease.hasEnded()) {
                throw new RejectedExecutionException("the timer has been shut down");
            }
            return lease.get();
        }

        /** Throws if the lease has ended, which skips the task and stops a periodic one from repeating. */
        private void cancelIfEnded() {
            if (lease.hasEnded()) {
                throw new CancellationException("the timer has been shut down");
            }
        }

        private Runnable guarded(Runnable task) {
            return () -> {
                cancelIfEnded();
                task.run();
            };
        }

        @Override
        public void execute(Runnable task) {
            shared().execute(guarded(task));
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return schedule(Executors.callable(task), delay, unit);
        }

        @Override
        public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
            return shared().schedule(
                            () -> {
                                cancelIfEnded();
                                return task.call();
                            },
                            delay,
                            unit);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long initialDelay, long period, TimeUnit unit) {
            return shared().scheduleAtFixedRate(guarded(task), initialDelay, period, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
            return shared().scheduleWithFixedDelay(guarded(task), initialDelay, delay, unit);
        }
    }
}
