package dev.banyan.overlay;

/** The ways to continue a rollout after its migration has failed, or has ended with an unknown outcome. */
public enum MigrationDecision {
    /** The migration runs again, on another member if the original one does not respond. */
    RETRY,
    /** The migration counts as done. */
    SKIP
}
