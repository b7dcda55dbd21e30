package dev.banyan.server.daemon.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceExportTest {
    private static TracingSettings settings(String endpoint, Map<String, String> environment) {
        return TracingSettings.from(
                Section.at(ConfigFactory.parseMap(Map.of("tracing.endpoint", endpoint)), "tracing"), environment);
    }

    @Test
    void sendsSpansToTheEndpointAndTheLastOnesWhenItCloses() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            requests.add(exchange.getRequestURI() + " " + new String(body, StandardCharsets.ISO_8859_1));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        try {
            String endpoint = "http://127.0.0.1:" + collector.getAddress().getPort();
            try (TraceExport export = TraceExport.start(settings(endpoint, Map.of()))) {
                export.openTelemetry()
                        .getTracer("test")
                        .spanBuilder("banyan send")
                        .startSpan()
                        .end();
            }
            assertThat(requests)
                    .singleElement()
                    .asString()
                    .startsWith("/v1/traces ")
                    .contains("banyan send", "service.name");
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void isOffUnlessSomebodyNamesAnEndpoint() {
        assertThat(settings("", Map.of("OTEL_SERVICE_NAME", "shop")).enabled()).isFalse();
        assertThat(settings("", Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:4318")))
                .isEqualTo(new TracingSettings(Optional.empty(), true));
        assertThat(settings("http://127.0.0.1:4318", Map.of()))
                .isEqualTo(new TracingSettings(Optional.of(URI.create("http://127.0.0.1:4318")), true));
    }

    @Test
    void isOffIfTheOnlyEndpointSpeaksGrpc() {
        Map<String, String> grpc =
                Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:4317", "OTEL_EXPORTER_OTLP_PROTOCOL", "grpc");

        assertThat(settings("", grpc).enabled()).isFalse();
        assertThat(settings("http://127.0.0.1:4318", grpc).enabled()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:4318", "localhost", "ftp://127.0.0.1", "http://", "http://a b"})
    void refusesWhatIsNoAddress(String endpoint) {
        assertThatThrownBy(() -> settings(endpoint, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("tracing.endpoint", "http://127.0.0.1:4318", "'" + endpoint + "'");
    }
}
