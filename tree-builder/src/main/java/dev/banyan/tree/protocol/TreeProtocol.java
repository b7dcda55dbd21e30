package dev.banyan.tree.protocol;

import java.util.List;

/**
 * A pure state machine for tree building: it maps the time and an {@link Input} to {@link Effect}s. It is
 * single-threaded and never reads a clock.
 */
public interface TreeProtocol {
    /** The value of {@link #nextWakeNanos} when no timer is pending. */
    long NEVER = Long.MAX_VALUE;

    /**
     * Handles one input.
     *
     * @param nowNanos monotonic time of the input; never decreases
     * @return the effects that the host must execute, in order
     */
    List<Effect> handle(long nowNanos, Input input);

    /** Returns the time by which the host must deliver an {@link Input.Tick}, or {@link #NEVER}. */
    long nextWakeNanos();
}
