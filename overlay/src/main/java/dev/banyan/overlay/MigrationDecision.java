package dev.banyan.overlay;

/** How a rollout continues after its migration has failed, or has ended with an unknown outcome. */
public enum MigrationDecision {
    /** The migration runs again, on another member if its own does not respond. */
    RETRY,
    /** The migration counts as done. */
    SKIP
}
