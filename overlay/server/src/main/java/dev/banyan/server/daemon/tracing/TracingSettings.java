package dev.banyan.server.daemon.tracing;

import dev.banyan.tree.config.Section;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings of {@code banyan.tracing}.
 *
 * @param endpoint the collector's URL for OTLP over HTTP; empty to take it from the environment
 * @param enabled whether spans are exported
 */
public record TracingSettings(Optional<URI> endpoint, boolean enabled) {
    /** The only supported OTLP protocol. */
    static final String PROTOCOL = "http/protobuf";

    private static final Logger LOG = LoggerFactory.getLogger(TracingSettings.class);

    /** Setting one of these enables tracing, unless the environment also selects gRPC. */
    private static final List<String> ENDPOINT_VARIABLES =
            List.of("OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");

    public static TracingSettings from(Section section, Map<String, String> environment) {
        String text = section.optionalText("endpoint");
        if (text.isEmpty()) {
            boolean hasEndpointVariable = ENDPOINT_VARIABLES.stream()
                    .anyMatch(name -> !environment.getOrDefault(name, "").isBlank());
            return new TracingSettings(Optional.empty(), hasEndpointVariable && !warnIfGrpc(environment));
        }
        try {
            URI endpoint = URI.create(text);
            if (List.of("http", "https").contains(String.valueOf(endpoint.getScheme())) && endpoint.getHost() != null) {
                return new TracingSettings(Optional.of(endpoint), true);
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw section.invalid("endpoint", "must be a URL such as \"http://127.0.0.1:4318\", was '" + text + "'");
    }

    /** Warns and returns true if gRPC is selected. Not fatal, because a platform might select it for all processes. */
    private static boolean warnIfGrpc(Map<String, String> environment) {
        String tracesProtocol = environment.getOrDefault("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "");
        String protocol =
                tracesProtocol.isBlank() ? environment.getOrDefault("OTEL_EXPORTER_OTLP_PROTOCOL", "") : tracesProtocol;
        boolean grpc = protocol.strip().equalsIgnoreCase("grpc");
        if (grpc) {
            LOG.warn(
                    "traces are off: the OTEL_ variables select OTLP over gRPC, and a node sends only {}; set"
                            + " banyan.tracing.endpoint to the collector's HTTP port, usually 4318",
                    PROTOCOL);
        }
        return grpc;
    }
}
