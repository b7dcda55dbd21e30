package dev.banyan.overlay;

/** The states of a {@link DeploymentGeneration}. */
public enum DeploymentState {
    /** The targets, the members that the deployment selects, are downloading the version. */
    STAGING,
    /** The targets are activating the version in waves. */
    ROLLING_OUT,
    /** The canaries are healthy, and the rollout waits for {@link Deployments#resume}. */
    AWAITING_PROMOTION,
    /** An operator has paused the rollout, the node that drives it is gone, or too few targets respond. */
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
