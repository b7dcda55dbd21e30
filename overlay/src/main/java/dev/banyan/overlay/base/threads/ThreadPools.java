package dev.banyan.overlay.base.threads;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates pools that start threads on demand, and end each one after it has been idle for a time. */
public final class ThreadPools {
    private ThreadPools() {}

    /** Returns a pool that queues a task when all its threads are busy, and rejects it if the queue is full. */
    public static ThreadPoolExecutor queueing(
            int threadsMax, Duration idle, BlockingQueue<Runnable> queue, ThreadFactory threads) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(threadsMax, threadsMax, idle.toNanos(), TimeUnit.NANOSECONDS, queue, threads);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns a pool without a queue, which reuses an idle thread, and rejects a task when all its threads are busy. */
    public static ThreadPoolExecutor direct(int threadsMax, Duration idle, ThreadFactory threads) {
        return new ThreadPoolExecutor(
                0, threadsMax, idle.toNanos(), TimeUnit.NANOSECONDS, new SynchronousQueue<>(), threads);
    }

    /** Waits for a pool that has been shut down, and returns whether the wait timed out. An interrupt ends the wait, and stays set. */
    public static boolean outlasts(ThreadPoolExecutor pool, Duration timeout) {
        try {
            return !pool.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
