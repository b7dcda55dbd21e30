package dev.banyan.overlay.node.time;

import java.time.Duration;

/** Tells pauses of the JVM from each other: each of its nodes finds out by itself, and one line in the log is enough. Any thread. */
public final class PauseLog {
    private boolean hasBegun;
    private long toldNanos;

    /**
     * Returns whether a pause is to be logged: it began after the last one that was had ended.
     *
     * @param nowNanos monotonic time, the same source for all nodes
     * @param stood how long the pause lasted that a node has found now
     */
    public synchronized boolean isNew(long nowNanos, Duration stood) {
        boolean known = hasBegun && nowNanos - stood.toNanos() - toldNanos < 0;
        if (!known) {
            hasBegun = true;
            toldNanos = nowNanos;
        }
        return !known;
    }
}
