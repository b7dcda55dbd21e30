package dev.banyan.overlay.deploy.core;

import java.time.Duration;

/**
 * Tracks whether a node may have missed a push. A doubt begins when the node starts, pauses, becomes a root or fails to reach its root. It ends when other
 * members confirm the node's records, and is disregarded after {@link #GRACE}. A pure state machine; not thread-safe.
 */
public final class RecordDoubt {
    /** The time in which a node normally finds its group again. A node that is alone for longer serves the tags that it knows. */
    public static final Duration GRACE = Duration.ofSeconds(30);

    /** A push waits this long for a silent member, so a shorter pause cannot hide one. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(2);

    private boolean isInDoubt = true;
    private long sinceNanos;
    private long pausedNanos;
    private long rootSinceNanos;

    /** The parameters are those of {@link #observe}. */
    public RecordDoubt(long nowNanos, long pausedNanos, long rootSinceNanos) {
        this.sinceNanos = nowNanos;
        this.pausedNanos = pausedNanos;
        this.rootSinceNanos = rootSinceNanos;
    }

    /**
     * Takes the node's clocks, and returns whether it has paused or become a root since the last call.
     *
     * @param nowNanos monotonic time without pauses
     * @param totalPausedNanos the sum of all pauses, from any origin
     * @param lastRootNanos when the node last became a root
     */
    public boolean observe(long nowNanos, long totalPausedNanos, long lastRootNanos) {
        boolean hasPaused = totalPausedNanos - pausedNanos >= PAUSE_MIN.toNanos();
        boolean isDisturbed = hasPaused || lastRootNanos != rootSinceNanos;
        if (isDisturbed) {
            sinceNanos = hasPaused ? nowNanos : Math.max(sinceNanos, lastRootNanos);
            isInDoubt = true;
        }
        pausedNanos = totalPausedNanos;
        rootSinceNanos = lastRootNanos;
        return isDisturbed;
    }

    /** Takes the result of a check. */
    public void checked(long nowNanos, boolean isConfirmed) {
        sinceNanos = isInDoubt ? sinceNanos : nowNanos;
        isInDoubt = !isConfirmed;
    }

    public boolean isInDoubt() {
        return isInDoubt;
    }

    /** Whether the node may rely on its records although no deployer confirms them. */
    public boolean isSettled(long nowNanos) {
        return !isInDoubt || nowNanos - sinceNanos >= GRACE.toNanos();
    }
}
