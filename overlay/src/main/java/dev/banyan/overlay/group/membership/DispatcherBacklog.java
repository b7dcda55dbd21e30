package dev.banyan.overlay.group.membership;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Detects a backlog of the dispatcher that handles the cluster's connections and heartbeats. On an overloaded machine that dispatcher can be far
 * behind while timers are punctual, because the kernel favours threads that mostly sleep. One thread at a time.
 */
final class DispatcherBacklog {
    /** A task that waits this long is evidence of a backlog. */
    private static final long BACKLOG_THRESHOLD_NANOS = Duration.ofSeconds(2).toNanos();

    /**
     * A backlog is still reported for this long after it was last seen, because peers on the same machine may still be behind.
     */
    private static final long HOLD_NANOS = Duration.ofSeconds(20).toNanos();

    private final Executor dispatcher;
    private volatile boolean probeTaskPending;
    private long submittedNanos;
    private long backlogUntilNanos = Long.MIN_VALUE;

    DispatcherBacklog(Executor dispatcher) {
        this.dispatcher = dispatcher;
    }

    /** Returns whether the dispatcher is or recently was behind. Call it about once a second. */
    boolean probe(long nowNanos) {
        if (!probeTaskPending) {
            probeTaskPending = true;
            submittedNanos = nowNanos;
            dispatcher.execute(() -> probeTaskPending = false);
        } else if (nowNanos - submittedNanos >= BACKLOG_THRESHOLD_NANOS) {
            backlogUntilNanos = nowNanos + HOLD_NANOS;
        }
        return nowNanos < backlogUntilNanos;
    }
}
