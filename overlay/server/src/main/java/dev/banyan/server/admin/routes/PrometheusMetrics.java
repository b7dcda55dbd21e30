package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Metric;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.group.status.NodeMetrics;
import dev.banyan.overlay.group.status.NodeStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;

/** Renders the metrics of a node and its process in the Prometheus text format. */
final class PrometheusMetrics {
    /** The content type of the result of {@link #of}. */
    static final ContentType CONTENT_TYPE = ContentTypes.parse(PrometheusTextFormatWriter.CONTENT_TYPE);

    private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

    /** The process metrics that are exported. Some other metrics of these collectors are costly: the search for deadlocks pauses all threads. */
    private static final Set<String> PROCESS_METRIC_NAMES = Set.of(
            "jvm_buffer_pool_used_bytes",
            "jvm_gc_collection_seconds",
            "jvm_memory_committed_bytes",
            "jvm_memory_max_bytes",
            "jvm_memory_pool_collection_used_bytes",
            "jvm_memory_pool_max_bytes",
            "jvm_memory_used_bytes",
            "jvm_runtime",
            "jvm_threads_current",
            "jvm_threads_daemon",
            "process_cpu_seconds",
            "process_max_fds",
            "process_open_fds",
            "process_start_time_seconds");

    /** Created by the first scrape, so that the node's start does not load the collectors. */
    private static final Lazy<PrometheusRegistry> PROCESS_REGISTRY = new Lazy<>(() -> {
        PrometheusRegistry registry = new PrometheusRegistry();
        JvmBufferPoolMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
        ProcessMetrics.builder().register(registry);
        return registry;
    });

    private PrometheusMetrics() {}

    static byte[] of(NodeStatus status) {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        NodeMetrics.of(status).forEach(metric -> all.metricSnapshot(snapshot(metric)));
        all.metricSnapshot(InfoSnapshot.builder()
                .name("banyan_build")
                .help("Version of Banyan.")
                .dataPoint(new InfoDataPointSnapshot(Labels.of("version", BuildVersion.get())))
                .build());
        PROCESS_REGISTRY.get().scrape(PROCESS_METRIC_NAMES::contains).forEach(all::metricSnapshot);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            WRITER.write(out, all.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static MetricSnapshot snapshot(Metric metric) {
        Map<Labels, Double> values = new LinkedHashMap<>();
        metric.values().forEach(value -> values.put(labels(value.labels()), value.value()));
        MetricSnapshot.Builder<?> family = switch (metric.kind()) {
            case GAUGE -> {
                GaugeSnapshot.Builder gauge = GaugeSnapshot.builder();
                values.forEach((labels, value) -> gauge.dataPoint(new GaugeDataPointSnapshot(value, labels, null)));
                yield gauge;
            }
            case COUNTER -> {
                CounterSnapshot.Builder counter = CounterSnapshot.builder();
                values.forEach(
                        (labels, value) -> counter.dataPoint(new CounterDataPointSnapshot(value, labels, null, 0)));
                yield counter;
            }
            case INFO -> {
                InfoSnapshot.Builder info = InfoSnapshot.builder();
                values.keySet().forEach(labels -> info.dataPoint(new InfoDataPointSnapshot(labels)));
                yield info;
            }
        };
        return family.name(metric.name()).help(metric.help()).build();
    }

    private static Labels labels(Map<String, String> labels) {
        return Labels.of(labels.keySet().toArray(String[]::new), labels.values().toArray(String[]::new));
    }
}
