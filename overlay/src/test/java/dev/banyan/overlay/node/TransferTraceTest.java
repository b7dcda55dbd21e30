package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.OpenTelemetryTracer;
import dev.banyan.overlay.SendOptions;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trace of a transfer over real nodes, a chain below "a". The application's own part in it is "release". */
@Tag("long")
class TransferTraceTest {
    private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
    private static final OpenTelemetrySdk SDK = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(SPANS))
                    .build())
            .build();

    @TempDir
    static Path directory;

    private static Nodes nodes;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory)
                .startAll(List.of("a", "b", "c", "d"), settings -> settings.with("banyan.tree.fan-out", 1));
        List.of("a", "b", "c", "d").forEach(name -> nodes.node(name).trace(new OpenTelemetryTracer(SDK)));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @BeforeEach
    void forget() {
        SPANS.reset();
    }

    /** What came of each node, and of the application as "". */
    private static Map<String, SpanData> spans(int count) {
        await().until(() -> SPANS.getFinishedSpanItems().size() == count);
        Map<String, SpanData> spans = new TreeMap<>();
        SPANS.getFinishedSpanItems()
                .forEach(span -> spans.put(
                        String.valueOf(span.getAttributes().get(AttributeKey.stringKey("banyan.node"))), span));
        assertThat(spans).hasSize(count);
        assertThat(spans.values())
                .extracting(SpanData::getTraceId)
                .containsOnly(SPANS.getFinishedSpanItems().get(0).getTraceId());
        return spans;
    }

    private static String parent(SpanData span) {
        return span.getParentSpanId();
    }

    private static long figure(SpanData span, String name) {
        return span.getAttributes().get(AttributeKey.longKey(name));
    }

    @Test
    void isOneForAllMembersAndGoesOnFromEachToThoseItTells() throws Exception {
        Nodes.Party party = nodes.party("all").receiveEverywhere();
        List<String> chain = party.chain();
        Path file = nodes.file("traced.bin", 300_000);

        Span release = SDK.getTracer("test").spanBuilder("release").startSpan();
        try (Scope scope = release.makeCurrent()) {
            Nodes.assertVerified(party.at("a").send(file), "b", "c", "d");
        } finally {
            release.end();
        }

        Map<String, SpanData> spans = spans(5);
        assertThat(parent(spans.get("a"))).isEqualTo(release.getSpanContext().getSpanId());
        for (int i = 1; i < chain.size(); i++) {
            SpanData span = spans.get(chain.get(i));
            assertThat(parent(span))
                    .as(chain.get(i))
                    .isEqualTo(spans.get(chain.get(i - 1)).getSpanId());
            assertThat(figure(span, "file.size")).isEqualTo(300_000);
            assertThat(figure(span, "banyan.bytes.received")).isGreaterThanOrEqualTo(300_000);
            assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
            assertThat(span.getEvents()).extracting("name").contains("first bytes");
        }
        assertThat(figure(spans.get("a"), "banyan.receivers")).isEqualTo(3);
    }

    @Test
    void ofAStreamBelongsToTheTraceInWhichItWasSent() throws Exception {
        Nodes.Party party = nodes.party("stream").receiveEverywhere();
        Span release = SDK.getTracer("test").spanBuilder("release").startSpan();
        try (Scope scope = release.makeCurrent()) {
            party.at("a")
                    .send("stream.txt", Source.single(ByteString.fromString("hello")), SendOptions.defaults())
                    .toCompletableFuture()
                    .get(SOON.toSeconds(), TimeUnit.SECONDS);
        } finally {
            release.end();
        }

        assertThat(parent(spans(5).get("a"))).isEqualTo(release.getSpanContext().getSpanId());
    }
}
