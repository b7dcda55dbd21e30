package dev.banyan.overlay.deploy;

import java.util.Map;

/**
 * The commands that would change a deployment now, if this node executed them.
 *
 * @param expect identifies the deployment's state, for {@link ClientDeployments#expecting}; begins with the generation's ID
 * @param actions maps each of {@code pause}, {@code promote}, {@code resume}, {@code retryMigration}, {@code skipMigration},
 *     {@code rollback} and {@code rollbackNow} that applies to the ID of the version that it leads to. The ID is empty for a rollback
 *     that only ends a first rollout
 * @param refusal why this node or client cannot change the deployment at all; otherwise empty
 */
public record DeploymentActions(String expect, Map<String, String> actions, String refusal) {}
