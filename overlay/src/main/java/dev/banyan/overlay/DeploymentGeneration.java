package dev.banyan.overlay;

import java.time.Instant;

/**
 * One command in the history of a deployment.
 *
 * @param number increases with each command; commands on different sides of a partition can have the same number
 * @param id identifies the generation uniquely, unlike the number
 * @param action {@code deploy}, {@code rollback} or {@code remove}
 * @param version the ID of the version that the command names; empty if it names none
 * @param stableVersion the ID of the version that is stable after the command, which new members get; empty if there is none
 * @param selector the conditions that a member must meet to be a target; empty for all members
 * @param author the node that executed the command
 * @param created the time of the command, by the author's clock
 */
public record DeploymentGeneration(
        long number,
        String id,
        String action,
        DeploymentState state,
        String version,
        String stableVersion,
        String selector,
        String author,
        Instant created,
        String message) {}
