package dev.banyan.overlay.group;

import dev.banyan.overlay.base.threads.LibraryThreads;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Completes the stages that applications wait for, on threads that all nodes of a JVM share and that no node depends on. A callback may
 * therefore block, or even close the node. Topics have their own threads, since they complete far more stages.
 */
public final class Callbacks {
    private static final int KEEP_ALIVE_SECONDS = 1;

    /**
     * Starts a thread whenever all are busy, because a callback may wait for another one. Only the number of running callbacks bounds
     * the pool's size. Its threads keep the JVM alive.
     */
    public static final Executor POOL = LibraryThreads.endThreadsWithLastNode(new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            KEEP_ALIVE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            LibraryThreads.factory("banyan-callbacks", false)));

    private Callbacks() {}

    /** Returns a stage that completes like {@code stage}, on a callback thread. */
    public static <T> CompletionStage<T> onCallbackThread(CompletionStage<T> stage) {
        return stage.whenCompleteAsync((_, _) -> {}, POOL).toCompletableFuture().minimalCompletionStage();
    }
}
