package dev.banyan.overlay.live.core;

/** Carries out what live streams ask for. It may add to what they are told meanwhile, by {@link LiveFeed}. */
public interface StreamHost extends LiveEffect.Visitor {
    /** All that was told has come to its end. */
    void settled();

    /** Returns how far that reading of the node's clock, which omits pauses, is behind a monotonic clock that includes them. */
    long pausedNanos(long nowNanos);
}
