package dev.banyan.server.admin.request;

import dev.banyan.overlay.DeployOptions;
import java.util.Optional;

/**
 * The body of {@code POST /v1/deployments/NAME/promote}.
 *
 * @param from the source environment
 */
@RequestBody(usage = "send {\"from\": \"test\"}; the manual's admin API reference lists the optional fields")
public record PromoteRequest(
        RolloutFields rollout, String from, Optional<Integer> keepVersions, Optional<String> version, boolean dryRun) {
    /** Creates the request for these options. */
    public static PromoteRequest of(String from, Optional<String> version, DeployOptions options, boolean dryRun) {
        return new PromoteRequest(
                RolloutFields.of(options),
                from,
                DirectoryFields.of(options.directory()).keepVersions(),
                version,
                dryRun);
    }

    /** Returns the validated options. */
    public DeployOptions options() {
        return rollout.options().withDirectory(DirectoryFields.defaultsWithKeepVersions(keepVersions));
    }
}
