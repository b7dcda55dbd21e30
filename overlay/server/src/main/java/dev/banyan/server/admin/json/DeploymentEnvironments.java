package dev.banyan.server.admin.json;

import java.util.List;

/**
 * The environments of the deployment with this name.
 *
 * @param deployed whether {@link DeploymentHistory#deployed} is true in any environment that the caller may access
 * @param environments sorted, with {@code default} first; removed environments are listed only if no other remains
 */
public record DeploymentEnvironments(String name, boolean deployed, List<String> environments) {}
