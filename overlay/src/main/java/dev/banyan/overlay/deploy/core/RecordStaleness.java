package dev.banyan.overlay.deploy.core;

import java.time.Duration;

/**
 * Tracks whether a node may have missed an image push. Its replicated records of image tags may be stale after it
 * starts, pauses, becomes a root or fails to reach its root. They count as current again when other members confirm
 * them; after {@link #CONFIRMATION_TIMEOUT}, the node relies on them even without confirmation. A pure state machine;
 * not thread-safe.
 */
public final class RecordStaleness {
    /** The time in which a node normally finds its group again. A node that is alone for longer serves the tags that it knows. */
    public static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(30);

    /** A push waits this long for a silent member, so a node cannot miss a push during a shorter pause. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(2);

    private boolean mayBeStale = true;
    private long staleSinceNanos;
    private long pausedNanos;
    private long rootSinceNanos;

    /** The parameters are those of {@link #observe}. */
    public RecordStaleness(long nowNanos, long pausedNanos, long rootSinceNanos) {
        this.staleSinceNanos = nowNanos;
        this.pausedNanos = pausedNanos;
        this.rootSinceNanos = rootSinceNanos;
    }

    /**
     * Records the node's clocks, and returns whether it has paused or become a root since the last call.
     *
     * @param nowNanos monotonic time without pauses
     * @param totalPausedNanos the cumulative length of the process's pauses; only differences matter
     * @param lastRootNanos when the node last became a root
     */
    public boolean observe(long nowNanos, long totalPausedNanos, long lastRootNanos) {
        boolean hasPaused = totalPausedNanos - pausedNanos >= PAUSE_MIN.toNanos();
        boolean mayHaveMissedPush = hasPaused || lastRootNanos != rootSinceNanos;
        if (mayHaveMissedPush) {
            staleSinceNanos = hasPaused ? nowNanos : Math.max(staleSinceNanos, lastRootNanos);
            mayBeStale = true;
        }
        pausedNanos = totalPausedNanos;
        rootSinceNanos = lastRootNanos;
        return mayHaveMissedPush;
    }

    /** Records the result of asking other members whether this node's records are current. */
    public void recordConfirmation(long nowNanos, boolean isConfirmed) {
        staleSinceNanos = mayBeStale ? staleSinceNanos : nowNanos;
        mayBeStale = !isConfirmed;
    }

    public boolean mayBeStale() {
        return mayBeStale;
    }

    /** Whether the records are confirmed, or have been unconfirmed for {@link #CONFIRMATION_TIMEOUT}. */
    public boolean mayRelyOnRecords(long nowNanos) {
        return !mayBeStale || nowNanos - staleSinceNanos >= CONFIRMATION_TIMEOUT.toNanos();
    }
}
