package dev.banyan.server.cli.client;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.server.admin.json.DeploymentEnvironments;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.GenerationLine;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The admin API calls for deployments. See {@link AdminClient} for threads and errors. */
public final class DeploymentClient {
    private final AdminConnection connection;

    /** Empty to leave the choice to the node. */
    private final Optional<String> environment;

    record Listed(List<DeploymentReport> deployments) {}

    DeploymentClient(AdminConnection connection) {
        this(connection, Optional.empty());
    }

    private DeploymentClient(AdminConnection connection, Optional<String> environment) {
        this.connection = connection;
        this.environment = environment;
    }

    /** A client for one environment; for null, this one. */
    public DeploymentClient in(@Nullable String named) {
        return named == null ? this : new DeploymentClient(connection, Optional.of(named));
    }

    private static String path(String name) {
        return "/v1/deployments/" + UrlText.segment(name);
    }

    private String query() {
        return environment
                .map(named -> "?environment=" + UrlText.segment(named))
                .orElse("");
    }

    /** A deployment or a promotion that has not been sent. */
    public final class Rollout {
        private final String path;
        private final Map<String, Object> fields;

        private Rollout(String path, Map<String, Object> fields) {
            this.path = path + query();
            this.fields = fields;
        }

        public DeploymentReport start() {
            return post(false, DeploymentReport.class);
        }

        public DeploymentPlan plan() {
            return post(true, DeploymentPlan.class);
        }

        private <T> T post(boolean dryRun, Class<T> type) {
            fields.put("dryRun", dryRun);
            return connection.postDeferred(path, fields, type);
        }
    }

    /** Prepares a deployment. The path must be absolute. */
    public Rollout deployment(Path file, String name, DeployOptions options) {
        Map<String, Object> request = request(options);
        request.put("file", file.toString());
        request.put("name", name);
        TransferClient.put(request, options.directory());
        return new Rollout("/v1/deploy", request);
    }

    /** Prepares a promotion to this client's environment. */
    public Rollout promotion(String name, String from, Optional<String> version, DeployOptions options) {
        Map<String, Object> request = request(options);
        request.put("from", from);
        request.put("keepVersions", options.directory().keepVersions());
        version.ifPresent(digits -> request.put("version", digits));
        return new Rollout(path(name) + "/promote", request);
    }

    private static Map<String, Object> request(DeployOptions options) {
        Map<String, Object> request = new LinkedHashMap<>();
        options.selector().ifPresent(selector -> request.put("where", selector.toString()));
        request.put("canary", options.canary());
        if (options.batch() > 0) {
            request.put(options.batchIsPercent() ? "batchPercent" : "batch", options.batch());
        }
        request.put("intervalMillis", options.interval().toMillis());
        request.put("manualPromotion", options.manualPromotion());
        request.put("bySite", options.bySite());
        request.put("minHealthyMillis", options.minHealthy().toMillis());
        request.put("healthTimeoutMillis", options.healthTimeout().toMillis());
        request.put("maxFailures", options.maxFailures());
        request.put("pauseOnFailure", !options.rollbackOnFailure());
        request.put("minReachablePercent", options.minReachable());
        request.put("supersede", options.supersede());
        request.put("shared", options.shared());
        request.put("message", options.message());
        // Only if they are used, because earlier releases reject unknown fields.
        if (!options.unshared().isEmpty()) {
            request.put("unshared", options.unshared());
        }
        if (!options.bake().isZero()) {
            request.put("bakeMillis", options.bake().toMillis());
        }
        return request;
    }

    public List<DeploymentReport> list() {
        return connection.get("/v1/deployments" + query(), Listed.class).deployments();
    }

    public DeploymentReport status(String name) {
        return connection.get(path(name) + query(), DeploymentReport.class);
    }

    /** The state of the same generation now. */
    public DeploymentReport refresh(DeploymentReport earlier) {
        return connection.get(
                path(earlier.name()) + "?generation=" + earlier.generation().id(), DeploymentReport.class);
    }

    public DeploymentHistory history(String name) {
        return connection.get(path(name) + "/history" + query(), DeploymentHistory.class);
    }

    /** Whether the name is deployed. False also if the node is too old to know deployments. */
    public boolean isDeployed(String name) {
        return find(path(name) + "/environments", DeploymentEnvironments.class)
                .map(DeploymentEnvironments::deployed)
                .or(() -> findHistory(name).map(DeploymentHistory::deployed))
                .orElse(false);
    }

    /** The environments of a name; none if the node is too old to know environments. */
    public List<String> environments(String name) {
        return find(path(name) + "/environments", DeploymentEnvironments.class)
                .map(DeploymentEnvironments::environments)
                .orElse(List.of());
    }

    /** The current generation; empty unless the name is deployed. */
    public Optional<GenerationLine> head(String name) {
        return findHistory(name)
                .filter(DeploymentHistory::deployed)
                .map(history -> history.generations().get(0));
    }

    private Optional<DeploymentHistory> findHistory(String name) {
        return find(path(name) + "/history" + query(), DeploymentHistory.class);
    }

    private <T> Optional<T> find(String path, Class<T> type) {
        try {
            PlainHttp.Response response = connection.exchange(path, null);
            return response.status() == HttpURLConnection.HTTP_OK
                    ? Optional.of(connection.read(response, type))
                    : Optional.empty();
        } catch (IOException e) {
            throw connection.unreachable(e);
        }
    }

    /** Executes {@code pause}, {@code resume}, {@code rollback}, {@code verify}, {@code repair} or {@code remove}. */
    public DeploymentReport command(String name, String verb, Map<String, ?> fields) {
        return connection.postDeferred(path(name) + "/" + verb + query(), fields, DeploymentReport.class);
    }
}
