package dev.banyan.overlay;

import java.util.List;
import java.util.Map;

/**
 * The hooks and images that belong to a deployed version.
 *
 * @param hooks programs with their arguments, as in {@link DeployOptions#withHooks}
 * @param images as {@code REPOSITORY@sha256:HEX}, in the order in which the deployment lists them
 */
public record DeployedApplication(Map<DeployHook, List<String>> hooks, List<String> images) {
    /** Copies the collections. */
    public DeployedApplication {
        hooks = Map.copyOf(hooks);
        images = List.copyOf(images);
    }
}
