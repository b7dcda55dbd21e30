package dev.banyan.overlay.base.threads;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Tracks the threads of all nodes of a class loader, so that none outlives the last node. An application server reports a remaining
 * thread as a leak, and cannot unload the application while that thread runs. Thread-safe.
 */
public final class LibraryThreads {
    /**
     * {@link #awaitEnd} gives up if no thread ends for this long. The remaining threads are then probably blocked in
     * application code, disk I/O or a DNS lookup.
     */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 5;

    /** The keep-alive time of the pools after the last node has stopped. The pools still run tasks that arrive later. */
    private static final long STOPPED_KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final Object LOCK = new Object();

    /** A weak set, so its size is bounded by the number of existing threads. */
    private static final Set<Thread> THREADS = Collections.newSetFromMap(new WeakHashMap<>());

    /** The pools with their usual keep-alive times, in nanoseconds. */
    private static final Map<ThreadPoolExecutor, Long> POOLS = new WeakHashMap<>();

    /** The threads in {@link #awaitEnd}, which must not wait for each other. */
    private static final Set<Thread> WAITING = new HashSet<>();

    private static int runningNodes;
    private static boolean allNodesStopped;

    private LibraryThreads() {}

    /** Adds a thread to those that {@link #awaitEnd} waits for, and returns it. The thread's owner must end it when the node stops. */
    public static <T extends Thread> T track(T thread) {
        synchronized (LOCK) {
            THREADS.add(thread);
        }
        return thread;
    }

    /** Returns a tracked daemon thread that has not been started. */
    public static Thread daemon(String name, Runnable task) {
        return track(Thread.ofPlatform().name(name).daemon().unstarted(task));
    }

    /** Returns a factory of tracked threads, whose names are {@code prefix} and a number. */
    public static ThreadFactory factory(String prefix, boolean daemon) {
        ThreadFactory threads = new DefaultThreadFactory(prefix, daemon);
        return task -> track(threads.newThread(task));
    }

    /** Makes the idle threads of a pool end with the last node, and returns the pool. For pools that are never shut down, and whose threads all time out. */
    public static ThreadPoolExecutor endThreadsWithLastNode(ThreadPoolExecutor pool) {
        synchronized (LOCK) {
            POOLS.put(pool, pool.getKeepAliveTime(TimeUnit.NANOSECONDS));
            if (allNodesStopped) {
                pool.setKeepAliveTime(STOPPED_KEEP_ALIVE_NANOS, TimeUnit.NANOSECONDS);
            }
        }
        return pool;
    }

    /** Registers a node. Must be called before the node starts its first thread. Never waits for a node that is stopping. */
    public static void nodeStarting() {
        synchronized (LOCK) {
            runningNodes++;
            updateStoppedAndKeepAlive(false);
        }
    }

    /** Reverts one {@link #nodeStarting}, after the node has shut down its own threads or has failed to start. */
    public static void nodeStopped() {
        synchronized (LOCK) {
            runningNodes--;
            updateStoppedAndKeepAlive(runningNodes == 0);
        }
    }

    private static void updateStoppedAndKeepAlive(boolean stopped) {
        if (allNodesStopped != stopped) {
            allNodesStopped = stopped;
            POOLS.forEach((pool, usualNanos) ->
                    pool.setKeepAliveTime(stopped ? STOPPED_KEEP_ALIVE_NANOS : usualNanos, TimeUnit.NANOSECONDS));
        }
    }

    /**
     * Waits until all other tracked threads have ended. Returns early if any node is starting or running, if the caller
     * is interrupted, or if no thread ends for {@link #PROGRESS_TIMEOUT}.
     */
    public static void awaitEnd() {
        synchronized (LOCK) {
            WAITING.add(Thread.currentThread());
        }
        try {
            List<Thread> blocked = joinUntilStalled();
            if (!blocked.isEmpty()) {
                LoggerFactory.getLogger(LibraryThreads.class)
                        .info(
                                "the last node has stopped; these threads end when their current tasks return: {}",
                                blocked.stream().map(Thread::getName).sorted().toList());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            synchronized (LOCK) {
                WAITING.remove(Thread.currentThread());
            }
        }
    }

    /** Waits for the threads. If none ends for {@link #PROGRESS_TIMEOUT}, returns those that remain; else empty. */
    private static List<Thread> joinUntilStalled() throws InterruptedException {
        int fewest = Integer.MAX_VALUE;
        long deadlineNanos = 0;
        for (List<Thread> left = remaining(); !left.isEmpty(); left = remaining()) {
            if (left.size() < fewest) {
                fewest = left.size();
                deadlineNanos = System.nanoTime() + PROGRESS_TIMEOUT.toNanos();
            } else if (System.nanoTime() - deadlineNanos > 0) {
                return left;
            }
            left.getFirst().join(POLL_MILLIS);
        }
        return List.of();
    }

    private static List<Thread> remaining() {
        synchronized (LOCK) {
            return runningNodes > 0
                    ? List.of()
                    : THREADS.stream()
                            .filter(thread -> thread.isAlive() && !WAITING.contains(thread))
                            .toList();
        }
    }
}
