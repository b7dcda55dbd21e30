package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A node's thread pool for disk I/O and hashing, with a bounded queue. Thread-safe. */
public final class DiskPool implements AutoCloseable {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The executor for all nodes of this JVM that are configured to share threads. Each node still has its own bound on
     * pending tasks.
     */
    private static final class SharedThreads {
        private static final ThreadPoolExecutor EXECUTOR = LibraryThreads.endThreadsWithLastNode(newExecutor(
                Runtime.getRuntime().availableProcessors(), new LinkedBlockingQueue<>(), "banyan-disk-shared-"));
    }

    private final ThreadPoolExecutor executor;
    private final boolean shared;
    private final int tasksMax;
    private final Semaphore taskPermits;
    /** Null if this pool is itself the one for small content. */
    private final @Nullable DiskPool smallContentPool;

    private volatile boolean closed;

    /** Creates a pool, which starts no thread before the first task. {@code nodeName} becomes part of the thread names. */
    public DiskPool(DiskPoolSettings settings, String nodeName) {
        this(settings, nodeName, new DiskPool(settings, nodeName, null));
    }

    private DiskPool(DiskPoolSettings settings, String nodeName, @Nullable DiskPool smallContentPool) {
        this.smallContentPool = smallContentPool;
        shared = settings.shared();
        tasksMax = settings.threads() + settings.queueTasks();
        taskPermits = new Semaphore(tasksMax);
        executor = shared
                ? SharedThreads.EXECUTOR
                : newExecutor(
                        settings.threads(),
                        new ArrayBlockingQueue<>(settings.queueTasks()),
                        "banyan-" + nodeName + "-disk-");
    }

    private static ThreadPoolExecutor newExecutor(int threads, BlockingQueue<Runnable> queue, String threadNamePrefix) {
        AtomicInteger number = new AtomicInteger();
        return ThreadPools.queueing(
                threads,
                IDLE_TIMEOUT,
                queue,
                task -> LibraryThreads.daemon(
                        threadNamePrefix + number.getAndIncrement(), () -> CpuDemand.runDiskThread(task)));
    }

    /**
     * Submits a task without blocking. The task must handle its own failures.
     *
     * @return whether the task will run; {@code false} if the queue is full or the pool is closed
     */
    public boolean offer(Runnable task) {
        if (closed || !taskPermits.tryAcquire()) {
            return false;
        }
        try {
            executor.execute(() -> {
                try {
                    task.run();
                } finally {
                    taskPermits.release();
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            taskPermits.release();
            return false;
        }
    }

    /**
     * Returns a separate pool for small content, which is closed together with this pool. Small content needs its own
     * threads because syncing or hashing a few large files can occupy all threads of this pool for minutes.
     */
    public DiskPool forSmallContent() {
        return smallContentPool == null ? this : smallContentPool;
    }

    /** The maximum number of threads. They start on demand and end when they are idle. */
    public int threads() {
        return executor.getMaximumPoolSize();
    }

    /** Whether {@link #close} was called, so that all tasks are refused. */
    public boolean isClosed() {
        return closed;
    }

    /** The number of this node's queued and running tasks, including those of the pool for small content. */
    public int pendingTasks() {
        return tasksMax
                - taskPermits.availablePermits()
                + (smallContentPool == null ? 0 : smallContentPool.pendingTasks());
    }

    /**
     * Refuses further tasks. Queued tasks still run, so that files get closed. Threads are never interrupted, because
     * an interrupt would close a file channel that other tasks still use.
     */
    @Override
    public void close() {
        closed = true;
        if (smallContentPool != null) {
            smallContentPool.close();
        }
        if (!shared) {
            executor.shutdown();
        }
    }

    /** Waits for the remaining tasks after {@link #close}, up to {@code atMost} per pool; false on a timeout. */
    public boolean awaitTermination(Duration atMost) throws InterruptedException {
        boolean ended = taskPermits.tryAcquire(tasksMax, atMost.toNanos(), TimeUnit.NANOSECONDS);
        if (ended) {
            taskPermits.release(tasksMax);
        }
        return ended && (smallContentPool == null || smallContentPool.awaitTermination(atMost));
    }
}
