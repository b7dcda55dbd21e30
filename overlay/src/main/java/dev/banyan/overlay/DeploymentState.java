package dev.banyan.overlay;

/** The states of a {@link DeploymentGeneration}. */
public enum DeploymentState {
    /** No wave has started: the targets (the selected members) are downloading the version, or a migration runs. */
    STAGING,
    /** The targets are activating the version in waves, or the {@link DeployOptions#bake} time is running. */
    ROLLING_OUT,
    /** The canaries are healthy, and the rollout waits for {@link Deployments#resume}. */
    AWAITING_PROMOTION,
    /** Paused by an operator, a missing driver node, too few responding targets, or an unknown migration outcome. */
    PAUSED,
    /** The rollout has completed. The version is now the stable one, which new members get. */
    SUCCEEDED,
    /** Members are returning to an earlier version, after a failure or on request. */
    ROLLING_BACK,
    /** The members that respond have returned to the earlier version. */
    ROLLED_BACK,
    /** The rollout has failed and is not rolled back: automatic rollback is off, or no earlier deployment exists. */
    FAILED,
    /** Another generation has replaced this one before it finished, or took precedence when a network partition healed. */
    SUPERSEDED,
    /** The deployment was ended by {@link Deployments#remove}. */
    REMOVED
}
