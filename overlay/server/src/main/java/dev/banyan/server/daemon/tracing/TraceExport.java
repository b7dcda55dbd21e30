package dev.banyan.server.daemon.tracing;

import dev.banyan.overlay.OverlayException;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import java.util.HashMap;
import java.util.Map;

/** Sends spans by OTLP over HTTP. The usual {@code OTEL_*} variables apply where Banyan has no setting. Thread-safe. */
public final class TraceExport implements AutoCloseable {
    private static final Map<String, String> DEFAULTS = Map.of("otel.service.name", "banyan");

    /**
     * These override the {@code OTEL_*} variables, which a platform might set to values that need missing libraries.
     */
    private static final Map<String, String> OVERRIDES = Map.of(
            "otel.exporter.otlp.traces.protocol", TracingSettings.PROTOCOL,
            "otel.propagators", "tracecontext",
            "otel.metrics.exporter", "none",
            "otel.logs.exporter", "none");

    private final OpenTelemetrySdk sdk;

    private TraceExport(OpenTelemetrySdk sdk) {
        this.sdk = sdk;
    }

    /**
     * Starts a thread that exports the spans.
     *
     * @throws OverlayException if an environment variable is invalid
     */
    public static TraceExport start(TracingSettings settings) {
        Map<String, String> overrides = new HashMap<>(OVERRIDES);
        settings.endpoint().ifPresent(endpoint -> overrides.put("otel.exporter.otlp.endpoint", endpoint.toString()));
        try {
            return new TraceExport(AutoConfiguredOpenTelemetrySdk.builder()
                    .disableShutdownHook()
                    .addPropertiesSupplier(() -> DEFAULTS)
                    .addPropertiesCustomizer(_ -> overrides)
                    .build()
                    .getOpenTelemetrySdk());
        } catch (ConfigurationException e) {
            throw new OverlayException(
                    "cannot export traces: " + e.getMessage() + "; correct the OTEL_* environment variables", e);
        }
    }

    public OpenTelemetry openTelemetry() {
        return sdk;
    }

    /** Flushes the remaining spans, waiting a few seconds at most. */
    @Override
    public void close() {
        sdk.close();
    }
}
