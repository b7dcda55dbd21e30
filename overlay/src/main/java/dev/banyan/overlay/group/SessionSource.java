package dev.banyan.overlay.group;

import java.time.Duration;

/** Provides what a node needs to rejoin a group, in a new {@link GroupSession}, after an internal error. */
public interface SessionSource {
    /**
     * Returns the node's identity and services for the next session. The incarnation is new, so that other members
     * discard the previous one. May write to disk; call it only from a task of {@link #schedule}.
     *
     * @throws dev.banyan.overlay.OverlayException if no new incarnation can be recorded now
     */
    GroupHost nextHost();

    /** Runs a task after a delay, on a thread that may block, unless the node stops first. The node joins no group while the task runs. Any thread. */
    void schedule(Duration delay, Runnable task);
}
