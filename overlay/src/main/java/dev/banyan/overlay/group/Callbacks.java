package dev.banyan.overlay.group;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Completes the stages that applications wait for, on threads that all nodes of this JVM share and none needs for itself: what depends on
 * a stage may do anything there, close the node too. Topics have threads of their own, since they complete far more stages.
 */
public final class Callbacks {
    private static final int IDLE_SECONDS = 1;

    /**
     * Another thread whenever all are busy, for a callback may wait for another one or for a disk: as many as the application has callbacks
     * that have not returned. The JVM does not end before they have.
     */
    public static final Executor POOL = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("banyan-callbacks", false));

    private Callbacks() {}

    /** A stage that ends as {@code known} does, a moment later and on a thread for callbacks. */
    public static <T> CompletionStage<T> handOver(CompletionStage<T> known) {
        return known.whenCompleteAsync((value, failure) -> {}, POOL)
                .toCompletableFuture()
                .minimalCompletionStage();
    }
}
