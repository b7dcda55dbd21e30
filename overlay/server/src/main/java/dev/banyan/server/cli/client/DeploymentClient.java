package dev.banyan.server.cli.client;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentPlan;
import dev.banyan.server.admin.json.DeploymentHistory;
import dev.banyan.server.admin.json.DeploymentReport;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The admin API calls for deployments. See {@link AdminClient} for threads and errors. */
public final class DeploymentClient {
    private final AdminConnection connection;

    record Listed(List<DeploymentReport> deployments) {}

    DeploymentClient(AdminConnection connection) {
        this.connection = connection;
    }

    private static String path(String name) {
        return "/v1/deployments/" + UrlText.segment(name);
    }

    /** Starts a rollout. The path must be absolute. */
    public DeploymentReport deploy(Path file, String name, DeployOptions options) {
        return connection.postDeferred("/v1/deploy", request(file, name, options, false), DeploymentReport.class);
    }

    public DeploymentPlan plan(Path file, String name, DeployOptions options) {
        return connection.postDeferred("/v1/deploy", request(file, name, options, true), DeploymentPlan.class);
    }

    private static Map<String, Object> request(Path file, String name, DeployOptions options, boolean dryRun) {
        Map<String, Object> request = new LinkedHashMap<>();
        request.put("file", file.toString());
        request.put("name", name);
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
        TransferClient.put(request, options.directory());
        request.put("dryRun", dryRun);
        return request;
    }

    public List<DeploymentReport> list() {
        return connection.get("/v1/deployments", Listed.class).deployments();
    }

    public DeploymentReport status(String name) {
        return connection.get(path(name), DeploymentReport.class);
    }

    /** The state of the same generation now. */
    public DeploymentReport refresh(DeploymentReport earlier) {
        return connection.get(
                path(earlier.name()) + "?generation=" + earlier.generation().id(), DeploymentReport.class);
    }

    public DeploymentHistory history(String name) {
        return connection.get(path(name) + "/history", DeploymentHistory.class);
    }

    /** Whether the name is deployed. False also if the node is too old to know deployments. */
    public boolean isDeployed(String name) {
        try {
            PlainHttp.Response response = connection.exchange(path(name) + "/history", null);
            return response.status() == HttpURLConnection.HTTP_OK
                    && connection.read(response, DeploymentHistory.class).deployed();
        } catch (IOException e) {
            throw connection.unreachable(e);
        }
    }

    /** Executes {@code pause}, {@code resume}, {@code rollback}, {@code verify}, {@code repair} or {@code remove}. */
    public DeploymentReport command(String name, String verb, Map<String, ?> fields) {
        return connection.postDeferred(path(name) + "/" + verb, fields, DeploymentReport.class);
    }
}
