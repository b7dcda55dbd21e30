package dev.banyan.overlay.engine.live.core;

/** Executes the effects of a {@link LiveCore}. While doing so, it may queue further inputs in the {@link LiveFeed}. */
public interface StreamHost {
    /** Executes one effect. Effects arrive in the order in which the core emitted them. */
    void execute(LiveEffect effect);

    /** Called when all queued inputs and their effects have been processed. */
    void settled();

    /**
     * Returns the total time for which this process has been paused. {@code nowNanos} is a reading of the node's clock,
     * which stands still during pauses; the result is how far that reading is behind a monotonic clock that keeps
     * running.
     */
    long pausedNanos(long nowNanos);
}
