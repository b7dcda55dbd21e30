package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.admin.MetricsSettings;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.json.Health;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.http.HttpLimits;
import dev.banyan.server.http.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code GET /metrics}, {@code /health} and {@code /live} on its own port, without authentication, so that the admin API can
 * stay on loopback. Thread-safe.
 */
public final class MetricsServer implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final HttpLimits LIMITS = new HttpLimits(32, 2, 8192, TIMEOUT, Duration.ofMinutes(2), TIMEOUT);

    private final HttpServer server = new HttpServer("banyan-metrics", LIMITS);
    private final AdminBackend backend;

    private MetricsServer(AdminBackend backend) {
        this.backend = backend;
    }

    /**
     * Starts the server; empty if it is disabled.
     *
     * @throws OverlayException if the port cannot be bound
     */
    public static Optional<MetricsServer> start(MetricsSettings settings, AdminBackend backend) {
        if (settings.port() == 0) {
            return Optional.empty();
        }
        MetricsServer metrics = new MetricsServer(backend);
        try {
            metrics.server.listen(new InetSocketAddress(settings.host(), settings.port()), metrics::handle);
            return Optional.of(metrics);
        } catch (IOException e) {
            metrics.close();
            throw new OverlayException(
                    "cannot listen on " + settings.host() + ":" + settings.port()
                            + " (banyan.metrics.host, banyan.metrics.port): " + e.getMessage()
                            + "; choose another address or port",
                    e);
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.method().equals("GET") || exchange.isHead()
                ? exchange.uri().getPath()
                : "";
        try {
            switch (path) {
                case "/metrics" -> {
                    backend.topics().measureLags();
                    respond(
                            exchange,
                            200,
                            PrometheusMetrics.CONTENT_TYPE.toString(),
                            PrometheusMetrics.of(await(backend.status())));
                }
                case "/health" -> {
                    Health health = await(backend.health());
                    respond(exchange, health.ok() ? 200 : 503, "application/json", Responses.toJson(health));
                }
                case "/live" -> respond(exchange, 200, "application/json", Responses.toJson(await(backend.liveness())));
                default -> error(exchange, 404, "this port serves only GET /metrics, GET /health and GET /live");
            }
        } catch (CompletionException e) {
            error(exchange, 503, "the node did not respond in time");
        }
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .copy()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static void error(HttpExchange exchange, int status, String text) throws IOException {
        respond(exchange, status, "application/json", Responses.toJson(Map.of("error", text)));
    }

    private static void respond(HttpExchange exchange, int status, String type, byte[] body) throws IOException {
        exchange.responseHeaders().set("Content-Type", type).set("Cache-Control", "no-store");
        exchange.respond(status, body);
    }

    @Override
    public void close() {
        server.close();
    }
}
