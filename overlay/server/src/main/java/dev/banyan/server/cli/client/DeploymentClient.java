package dev.banyan.server.cli.client;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.overlay.deploy.DeploymentActions;
import dev.banyan.server.admin.json.DeploymentEnvironments;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import dev.banyan.server.admin.request.DeployRequest;
import dev.banyan.server.admin.request.DeployUploadRequest;
import dev.banyan.server.admin.request.PromoteRequest;
import dev.banyan.server.admin.upload.UploadDescription;
import dev.banyan.server.mirror.pushed.PushedName;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The admin API calls for deployments. See {@link AdminClient} for threads and errors.
 *
 * @param environment empty to let the node choose the environment
 */
public record DeploymentClient(AdminClient connection, Optional<String> environment) {
    record Listed(List<DeploymentReport> deployments) {}

    /** Returns a client for one environment, or this client if the name is null. */
    public DeploymentClient inEnvironment(@Nullable String environmentName) {
        return environmentName == null ? this : new DeploymentClient(connection, Optional.of(environmentName));
    }

    private static String deploymentPath(String name) {
        return "/v1/deployments/" + UrlText.segment(name);
    }

    private String environmentQuery() {
        return environment
                .map(environmentName -> "?environment=" + UrlText.segment(environmentName))
                .orElse("");
    }

    /** A deployment or a promotion that has not been sent. {@code start} sends the real request, and {@code plan} sends a dry run. */
    public record PreparedRollout(Supplier<DeploymentReport> start, Supplier<DeploymentPlan> plan) {}

    private PreparedRollout prepareRollout(String path, Record request, Record dryRun) {
        return new PreparedRollout(
                () -> connection.postDeferred(path + environmentQuery(), request, DeploymentReport.class),
                () -> connection.postDeferred(path + environmentQuery(), dryRun, DeploymentPlan.class));
    }

    /** Uploads the content and requests its deployment. The node keeps the upload of a dry run for the real deployment. */
    private <T> T uploadAndDeploy(Path file, String name, DeployOptions options, boolean dryRun, Class<T> type) {
        return new Uploader(
                        connection.remote().orElseThrow(), UploadDescription.Purpose.DEPLOY, environmentQuery(), name)
                .execute(
                        () -> UploadSource.forDeployment(file, options.directory()),
                        _ -> List.of(name),
                        "/v1/deploy",
                        id -> DeployUploadRequest.of(id, name, options, dryRun),
                        type);
    }

    /** Prepares a deployment. The path must be absolute. A remote node receives the content as an upload. */
    public PreparedRollout prepareDeployment(Path file, String name, DeployOptions options) {
        if (isRemote()) {
            DeployOptions remoteOptions = withImageNamesOnNode(options);
            return new PreparedRollout(
                    () -> uploadAndDeploy(file, name, remoteOptions, false, DeploymentReport.class),
                    () -> uploadAndDeploy(file, name, remoteOptions, true, DeploymentPlan.class));
        }
        return prepareRollout(
                "/v1/deploy",
                DeployRequest.of(file, name, options, false),
                DeployRequest.of(file, name, options, true));
    }

    /** Prepares a promotion to this client's environment. */
    public PreparedRollout preparePromotion(
            String name, String fromEnvironment, Optional<String> version, DeployOptions givenOptions) {
        DeployOptions options = withImageNamesOnNode(givenOptions);
        return prepareRollout(
                deploymentPath(name) + "/promote",
                PromoteRequest.of(fromEnvironment, version, options, false),
                PromoteRequest.of(fromEnvironment, version, options, true));
    }

    /** Removes a remote node's address from the image names, because the node's own names for images omit it. */
    private DeployOptions withImageNamesOnNode(DeployOptions options) {
        return options.images()
                .filter(_ -> isRemote())
                .map(names -> options.withImages(names.stream()
                        .map(name ->
                                connection.nameOnNode(PushedName.parse(name)).toString())
                        .toList()))
                .orElse(options);
    }

    /** Whether the node is remote. If so, the connection retries failed requests, so the caller need not. */
    public boolean isRemote() {
        return connection.remote().isPresent();
    }

    public List<DeploymentReport> list() {
        return connection
                .get("/v1/deployments" + environmentQuery(), Listed.class)
                .deployments();
    }

    public DeploymentReport status(String name) {
        return connection.get(deploymentPath(name) + environmentQuery(), DeploymentReport.class);
    }

    /** Returns the current state of the generation (history entry) that {@code earlier} describes. */
    public DeploymentReport refresh(DeploymentReport earlier) {
        return connection.poll(
                deploymentPath(earlier.name()) + "?generation="
                        + earlier.generation().id(),
                DeploymentReport.class);
    }

    public DeploymentHistory history(String name) {
        return connection.get(deploymentPath(name) + "/history" + environmentQuery(), DeploymentHistory.class);
    }

    /** Whether the name is deployed. False also for any error response, as from a node too old for deployments. */
    public boolean isDeployed(String name) {
        return getIfOk(deploymentPath(name) + "/environments", DeploymentEnvironments.class)
                .map(DeploymentEnvironments::deployed)
                .or(() -> findHistory(name).map(DeploymentHistory::deployed))
                .orElse(false);
    }

    /** Returns the environments of a deployment; none for any error response, as from a node too old for them. */
    public List<String> environments(String name) {
        return getIfOk(deploymentPath(name) + "/environments", DeploymentEnvironments.class)
                .map(DeploymentEnvironments::environments)
                .orElse(List.of());
    }

    /** The current generation; empty if the name is not deployed, or the node responds with an error. */
    public Optional<GenerationLine> currentGeneration(String name) {
        return findHistory(name)
                .filter(DeploymentHistory::deployed)
                .map(history -> history.generations().getFirst());
    }

    private Optional<DeploymentHistory> findHistory(String name) {
        return getIfOk(deploymentPath(name) + "/history" + environmentQuery(), DeploymentHistory.class);
    }

    private <T> Optional<T> getIfOk(String path, Class<T> type) {
        Response response = connection.send(path, null);
        return response.status() == HttpURLConnection.HTTP_OK
                ? Optional.of(connection.read(response, type))
                : Optional.empty();
    }

    /** Executes {@code pause}, {@code resume}, {@code rollback}, {@code verify}, {@code repair} or {@code remove}. */
    public DeploymentReport command(String name, String verb, Record request) {
        return command(name, verb, request, Optional.empty());
    }

    /** Executes a command that the node refuses if the deployment has changed since {@link #currentState} returned {@code expected}. */
    public DeploymentReport command(String name, String verb, Record request, Optional<String> expected) {
        String condition = expected.map(
                        state -> (environment.isEmpty() ? "?" : "&") + "expect=" + UrlText.segment(state))
                .orElse("");
        return connection.postDeferred(
                deploymentPath(name) + "/" + verb + environmentQuery() + condition, request, DeploymentReport.class);
    }

    /** Identifies the state of a deployment; empty if the node is too old for conditional commands. */
    public Optional<String> currentState(String name) {
        Response response = connection.send(deploymentPath(name) + "/actions" + environmentQuery(), null);
        return response.status() == HttpURLConnection.HTTP_NOT_FOUND
                        || response.status() == HttpURLConnection.HTTP_BAD_METHOD
                ? Optional.empty()
                : Optional.of(connection.read(response, DeploymentActions.class).expect());
    }
}
