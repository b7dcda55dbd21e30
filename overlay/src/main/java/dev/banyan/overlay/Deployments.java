package dev.banyan.overlay;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The deployments of a group. A deployment declares which version of a file or directory the members that match a selector should run. Members
 * converge to it whenever they are online, whether or not the deploying node is. Each deploy, rollback or removal
 * creates a generation, an entry in the deployment's history. Thread-safe.
 *
 * <pre>{@code
 * Deployments deployments = group.deployments();
 * DeployOptions options = DeployOptions.defaults().withSelector(Selector.parse("role=web")).withCanary(1).withBatchPercent(25);
 * DeploymentStatus result = deployments.deploy(Path.of("dist"), "shop", options).thenCompose(deployments::completion).toCompletableFuture().join();
 * }</pre>
 *
 * <p>The returned stages fail with an {@link OverlayException} if a command is invalid in the current state, or the
 * members do not accept commands from this node ({@code banyan.deploy.from}). A rollout that fails is reported in the
 * status, not as an exception.
 */
public interface Deployments {
    /**
     * Returns a view whose methods apply to one environment. Each environment of a deployment has its own selector, history and
     * rollout, and a member follows one of them. Without a view, a method applies to the deployment's only environment, and
     * {@link #deploy} is refused if the deployment has an environment other than {@code default}.
     *
     * @param environment 1 to 63 letters, digits, '.', '_' or '-', starting with a letter or digit; case-insensitive. A
     *     deployment that names no environment uses {@code default}
     * @throws IllegalArgumentException if the environment name is malformed
     */
    Deployments environment(String environment);

    /** Returns the environments of a deployment, from this node's records. Removed environments are listed only if no other remains. */
    List<String> environments(String name);

    /**
     * Deploys a version of the environment {@code from} to this view's environment. Members supply the content, so the original files
     * are not needed.
     *
     * @param version a prefix of the ID of a version that was stable in {@code from}; empty for its current version, which must have
     *     succeeded and be healthy
     */
    CompletionStage<DeploymentStatus> promote(
            String name, String from, Optional<String> version, DeployOptions options);

    /** Checks a promotion as {@link #promote} does and returns its plan, without changing anything. */
    CompletionStage<DeploymentPlan> planPromotion(
            String name, String from, Optional<String> version, DeployOptions options);

    /**
     * Copies a file or directory into this node's versions, and starts a rollout that this node drives.
     *
     * @param name the name under which members store it; at most 200 bytes of UTF-8
     * @return a stage that completes when the rollout has started; the original may be deleted then
     */
    CompletionStage<DeploymentStatus> deploy(Path source, String name, DeployOptions options);

    /** Checks a deployment as {@link #deploy} does and returns its plan, without changing anything. */
    CompletionStage<DeploymentPlan> plan(Path source, String name, DeployOptions options);

    /**
     * Waits until the generation of {@code started} has succeeded, failed or been superseded. For a rollback or repair,
     * also waits until it has ended on the members that respond. It continues to wait while the rollout is paused or
     * awaits promotion.
     *
     * @return the last status, whose {@link DeploymentStatus#succeeded} gives the outcome
     */
    CompletionStage<DeploymentStatus> completion(DeploymentStatus started);

    /** Queries the members for their states in one deployment, which may have been removed. The stage completes within a few seconds. */
    CompletionStage<DeploymentStatus> status(String name);

    /** Returns the status of one generation, by its {@link DeploymentGeneration#id}. If a later generation has started, the status has no members. */
    CompletionStage<DeploymentStatus> status(String name, String generation);

    /** Returns the status of all deployments that have not been removed, sorted by name. */
    CompletionStage<List<DeploymentStatus>> list();

    /**
     * Returns the last 20 generations, the current one first, from this node's records.
     *
     * @throws OverlayException if the name has never been deployed
     */
    List<DeploymentGeneration> history(String name);

    /**
     * Returns the hooks and images of the versions in the {@link #history}, by {@link DeploymentGeneration#version} or
     * {@link DeploymentGeneration#stableVersion}. Versions that have neither are omitted.
     *
     * @throws OverlayException if the name has never been deployed
     */
    default Map<String, DeployedApplication> applications(String name) {
        return Map.of();
    }

    /** Returns whether this node, or a node from which it accepts deployments, has deployed the name and not removed it. */
    boolean isDeployed(String name);

    /** Pauses the rollout: the current wave (the batch of members being updated) finishes, and no other starts. */
    CompletionStage<DeploymentStatus> pause(String name);

    /**
     * Continues a rollout with this node as its driver. Also continues past the canaries, and retries the members of a failed rollout.
     *
     * @param ignoreOffline whether the targets that do not respond stop counting towards {@link DeployOptions#minReachable}
     */
    CompletionStage<DeploymentStatus> resume(String name, boolean ignoreOffline);

    /** As {@link #resume(String, boolean)}, for a rollout whose migration hook has failed or has an unknown outcome. */
    CompletionStage<DeploymentStatus> resume(String name, boolean ignoreOffline, MigrationDecision migration);

    /**
     * Rolls each target back to the last stable version that was deployed to it, in batches; a member without such a version stays as it
     * is. Ends a rollout in progress. While a rollback is unfinished, another call continues it. Once it has finished, another call is
     * refused unless it names a version.
     *
     * @param version a prefix of a version ID in the history; empty for the version before the one that was last deployed
     */
    CompletionStage<DeploymentStatus> rollback(String name, Optional<String> version);

    /** As {@link #rollback(String, Optional)}, with further options. */
    CompletionStage<DeploymentStatus> rollback(String name, RollbackOptions options);

    /**
     * Asks the members to verify their files against the version ID. The stage completes when they have finished; modified copies are
     * {@code DRIFTED}. Members that are starting or activating are awaited for up to 30 s.
     *
     * @return a status for which {@link DeploymentStatus#succeeded} is true only if all targets were verified and are
     *     {@link DeploymentStatus#intact}
     */
    CompletionStage<DeploymentStatus> verify(String name);

    /** Asks the members to verify their files, replace modified copies, and retry a failed activation, in batches. {@link #completion} gives the outcome. */
    CompletionStage<DeploymentStatus> repair(String name);

    /**
     * Ends a deployment. No hook runs.
     *
     * @param deleteFiles whether the targets delete the deployed file or directory and its versions. Shared paths always remain
     */
    CompletionStage<DeploymentStatus> remove(String name, boolean deleteFiles);

    /**
     * Asks the members that a status lists as {@code CURRENT} how many bytes of the version they did not have to
     * download. A member retains this figure for as long as {@link Group#transfers} lists the transfer.
     */
    CompletionStage<Savings> savings(DeploymentStatus status);
}
