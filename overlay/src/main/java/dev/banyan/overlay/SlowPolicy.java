package dev.banyan.overlay;

/** The policy for a subscription that has stalled its publishers for {@code banyan.live.slow-grace}. */
public enum SlowPolicy {
    /**
     * Stop waiting for the subscription. When it resumes reading, it receives a {@link Delivery.Gap} in place of the
     * messages that are no longer retained. It is waited for again once it reads steadily.
     */
    DEMOTE,
    /**
     * Keep waiting, which stalls the publishers and all other subscribers. {@link OverlayEvent.ReceiverBlocks} reports
     * the stall.
     */
    BLOCK,
    /** Fail the subscription. */
    DISCONNECT
}
