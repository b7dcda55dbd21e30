package dev.banyan.overlay.group;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Completes the stages that applications wait for, on threads that all nodes of a JVM share and that no node depends on. A callback may
 * therefore block, or even close the node. Topics have their own threads, since they complete far more stages.
 */
public final class Callbacks {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Starts a thread whenever all are busy, because a callback may wait for another one. Only the number of running callbacks bounds
     * the pool's size. Its threads keep the JVM alive.
     */
    public static final Executor POOL = LibraryThreads.endThreadsWithLastNode(
            ThreadPools.direct(Integer.MAX_VALUE, IDLE_TIMEOUT, LibraryThreads.factory("banyan-callbacks", false)));

    private Callbacks() {}

    /** Returns a stage that completes like {@code stage}, on a callback thread. */
    public static <T> CompletionStage<T> onCallbackThread(CompletionStage<T> stage) {
        return stage.whenCompleteAsync((_, _) -> {}, POOL).toCompletableFuture().minimalCompletionStage();
    }
}
