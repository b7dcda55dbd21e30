package dev.banyan.server.admin.request;

import dev.banyan.overlay.DeployOptions;
import java.nio.file.Path;

/** The body of {@code POST /v1/deploy}. */
@RequestBody(
        usage =
                "send {\"file\": \"/absolute/path\", \"name\": \"shop\"}; the manual's admin API reference lists the optional fields")
public record DeployRequest(
        RolloutFields rollout, String file, String name, DirectoryFields directory, boolean dryRun) {
    /** Creates the request for these options. */
    public static DeployRequest of(Path file, String name, DeployOptions options, boolean dryRun) {
        return new DeployRequest(
                RolloutFields.of(options), file.toString(), name, DirectoryFields.of(options.directory()), dryRun);
    }

    /** Returns {@code file}, validated as an absolute path on the node. */
    public Path path() {
        return RequestValues.absolutePath(file);
    }

    /** Returns the validated options. */
    public DeployOptions options() {
        return rollout.options().withDirectory(directory.options());
    }
}
