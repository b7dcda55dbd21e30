package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.OverlayException;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Adds to {@link Deployments} what a standalone node needs for its remote clients. Thread-safe. */
public interface ClientDeployments extends Deployments {
    @Override
    ClientDeployments environment(String environment);

    /**
     * Returns a view whose commands are executed on behalf of a client.
     *
     * <ul>
     *   <li>The history records the requester's subject and job.
     *   <li>{@link Requester#limit} is added to every selector, and is the default selector of a new deployment. A
     *   command fails with
     *       {@link OutsideLimitException} if the deployment currently targets members outside the limit. Queries are not restricted.
     *   <li>A repeated command, identified by its request key, returns the status of the generation that it created.
     *   <li>While a rollout is running, {@link #deploy} and {@link #promote} fail with {@link DeploymentBusyException},
     *   and clients that retry are admitted in the order of their first attempts.
     * </ul>
     */
    ClientDeployments onBehalfOf(Requester requester);

    /**
     * Returns the requesters of the generations in the {@link #history} that were created through {@link #onBehalfOf}, keyed by
     * {@link DeploymentGeneration#id}. Only their subjects and jobs are recorded.
     *
     * @throws OverlayException if the name has never been deployed
     */
    Map<String, Requester> requesters(String name);

    /** Returns a view whose commands fail unless the deployment's {@link DeploymentActions#expect} begins with this text. */
    ClientDeployments expecting(String state);

    /** Asks the members, and returns the commands that apply to the deployment. Changes nothing. */
    CompletionStage<DeploymentActions> actions(String name);

    /** Returns what this node knows of the waves of a status's generation. */
    MemberWaves waves(DeploymentStatus status);
}
