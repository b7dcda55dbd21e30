package dev.banyan.server.admin.json;

import java.util.List;

/**
 * The history of a deployment.
 *
 * @param deployed whether this node, or a node whose deployments it follows, has deployed the name and not removed it
 * @param generations one for each deployment, rollback or removal, the current one first
 */
public record DeploymentHistory(String name, boolean deployed, List<GenerationLine> generations) {}
