package dev.banyan.server.cli.client;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.request.DeployUploadRequest;
import dev.banyan.server.admin.upload.UploadDescription;
import java.nio.file.Path;
import java.util.List;

/**
 * The deployment of a path on this machine through a remote node. The node keeps the upload of a plan, so that the deployment need not repeat it.
 *
 * @param query selects the environment; may be empty
 */
record UploadedRollout(RemoteConnection connection, String query, Path file, String name, DeployOptions options)
        implements DeploymentClient.Rollout {
    @Override
    public DeploymentReport start() {
        return execute(false, DeploymentReport.class);
    }

    @Override
    public DeploymentPlan plan() {
        return execute(true, DeploymentPlan.class);
    }

    private <T> T execute(boolean dryRun, Class<T> type) {
        return new Uploader(connection, UploadDescription.Purpose.DEPLOY, query, name)
                .execute(
                        () -> UploadSource.version(file, options.directory()),
                        content -> List.of(name),
                        "/v1/deploy",
                        id -> DeployUploadRequest.of(id, name, options, dryRun),
                        type);
    }
}
