package dev.banyan.overlay.base.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The thread pool for the application's listeners and other tasks that may block. All nodes in a JVM share it. */
public final class ListenerThreads {
    private static final int IDLE_SECONDS = 10;

    /** Starts a thread whenever all are busy, because a listener may wait for another listener. Each subscription or publisher uses at most one thread. */
    public static final Executor POOL = LibraryThreads.endThreadsWithLastNode(new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            LibraryThreads.factory("banyan-listeners", true)));

    private ListenerThreads() {}
}
