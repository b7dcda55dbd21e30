package dev.banyan.overlay.live.core;

/** Carries out what live streams ask for. It may add to what they are told meanwhile, by {@link LiveFeed}. */
public interface StreamHost extends LiveEffect.Visitor {
    /** All that was told has come to its end. */
    void settled();
}
