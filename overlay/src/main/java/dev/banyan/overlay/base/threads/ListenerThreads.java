package dev.banyan.overlay.base.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The thread pool for the application's listeners and other tasks that may block. All nodes in a JVM share it. */
public final class ListenerThreads {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /** Starts a thread whenever all are busy, because a listener may wait for another listener. Each subscription or publisher uses at most one thread. */
    public static final Executor POOL = LibraryThreads.endThreadsWithLastNode(
            ThreadPools.direct(Integer.MAX_VALUE, IDLE_TIMEOUT, LibraryThreads.factory("banyan-listeners", true)));

    private ListenerThreads() {}

    /**
     * Returns a task that runs with the context class loader of this method's caller, through which frameworks find an
     * application's classes. A pooled thread has the loader of whichever thread started it.
     */
    public static Runnable withCallersClassLoader(Runnable task) {
        ClassLoader callers = Thread.currentThread().getContextClassLoader();
        return () -> {
            Thread thread = Thread.currentThread();
            ClassLoader own = thread.getContextClassLoader();
            thread.setContextClassLoader(callers);
            try {
                task.run();
            } finally {
                thread.setContextClassLoader(own);
            }
        };
    }

    /**
     * Returns a copy of a stage from Pekko that completes on {@link #POOL}. Pekko's stages run their dependent stages on the common
     * pool, which has one thread on two processors, and which the application may be blocking.
     */
    public static <T extends @Nullable Object> CompletionStage<T> detach(CompletionStage<T> fromPekko) {
        CompletableFuture<T> copy = new CompletableFuture<>();
        fromPekko.whenCompleteAsync((value, failure) -> Futures.complete(copy, value, failure), POOL);
        return copy;
    }
}
