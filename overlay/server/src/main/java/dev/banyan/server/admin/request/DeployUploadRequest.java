package dev.banyan.server.admin.request;

import dev.banyan.overlay.DeployOptions;

/** The body of {@code POST /v1/deploy} on the remote port, where {@code upload} is the ID of previously uploaded content. */
@RequestBody(
        usage = "send {\"upload\": ID, \"name\": \"shop\"}; the manual's admin API reference lists the optional fields")
public record DeployUploadRequest(
        RolloutFields rollout, String upload, String name, DirectoryFields directory, boolean dryRun) {
    /** Creates the request for these options. */
    public static DeployUploadRequest of(String upload, String name, DeployOptions options, boolean dryRun) {
        return new DeployUploadRequest(
                RolloutFields.of(options), upload, name, DirectoryFields.ofUpload(options.directory()), dryRun);
    }

    /** Returns the validated options. */
    public DeployOptions options() {
        return rollout.options().withDirectory(directory.uploadOptions());
    }
}
