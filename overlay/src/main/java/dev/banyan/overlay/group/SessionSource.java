package dev.banyan.overlay.group;

import dev.banyan.overlay.membership.ControlSystem;
import java.time.Duration;
import java.util.function.Consumer;

/** What a node does for a group that a fault of this program has ended there, so that the node joins it again. */
public interface SessionSource {
    /**
     * What the node lends to its next life in the group. The others take the former life for over. May write to the disk; only within
     * {@link #later}.
     *
     * @throws dev.banyan.overlay.OverlayException if the node cannot have another life now
     */
    GroupHost next();

    /** Does something after that time, on a thread that may wait; never if the node stops before. Any thread. */
    void later(Duration wait, Consumer<ControlSystem> task);
}
