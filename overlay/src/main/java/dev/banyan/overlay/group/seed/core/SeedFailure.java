package dev.banyan.overlay.group.seed.core;

/** The ways in which a request to a seed node can fail. */
public enum SeedFailure {
    /** The seed is busy or has not responded in time, or the link has failed for a reason not listed below. */
    SLOW,
    /** Nothing listens at the seed's address. */
    DOWN,
    /** The seed has told the requesting node to wait, and given a reason. */
    DEFERRED,
    /** One end has rejected the link, because of the certificate, configuration or version of either node. */
    REJECTED
}
