package dev.banyan.overlay.group;

import dev.banyan.overlay.group.membership.ControlSystem;
import java.time.Duration;
import java.util.function.Consumer;

/** The node's support for rejoining a group after an internal error. */
public interface SessionSource {
    /**
     * The host of the next session. It has a new incarnation, so other members discard the previous incarnation. May write to disk;
     * call it only from a task of {@link #later}.
     *
     * @throws dev.banyan.overlay.OverlayException if no new incarnation can be recorded now
     */
    GroupHost next();

    /** Runs a task after a delay, on a thread that may block, unless the node stops first. The node joins no group while the task runs. Any thread. */
    void later(Duration delay, Consumer<ControlSystem> task);
}
