package dev.banyan.overlay;

import java.time.Instant;

/**
 * The takeover of a rollout after its driver, the node that ran it, had stopped; see {@link Group#takeovers}.
 *
 * @param at the time of the takeover, by this node's clock
 * @param deployment the deployment's name, as in {@link DeploymentStatus#name}
 * @param generation the number of the generation (revision of the deployment) that is being rolled out
 * @param from the former driver
 * @param to the new driver; equal to {@code from} if that node has resumed its own rollout
 */
public record RolloutTakeover(Instant at, String deployment, long generation, String from, String to) {}
