package dev.banyan.overlay;

/** The ways to continue a rollout after its {@linkplain DeployHook#BEFORE_ROLLOUT migration} has failed or has an unknown outcome. */
public enum MigrationDecision {
    /** The migration runs again, on another member if the original one does not respond. */
    RETRY,
    /** The migration counts as done. */
    SKIP
}
