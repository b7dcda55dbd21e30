package dev.banyan.overlay.group.seed.core;

/** The ways in which a request to a seed can fail. */
public enum SeedFailure {
    /** The seed is busy, or has not responded in time. */
    SLOW,
    /** Nothing listens at the seed's address. */
    DOWN,
    /** The seed has given a reason why the node must wait. */
    DEFERRED,
    /** The seed has rejected the link, because of the configuration or version of either node. */
    REJECTED
}
