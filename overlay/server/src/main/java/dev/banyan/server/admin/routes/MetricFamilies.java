package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Metric;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Gathers metrics and writes them in the text format of Prometheus. Names of counters are given without their {@code _total}. */
final class MetricFamilies {
    private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

    private final MetricSnapshots.Builder all = MetricSnapshots.builder();

    byte[] text() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            WRITER.write(out, all.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    void add(Metric metric) {
        Map<Labels, Double> values = new LinkedHashMap<>();
        metric.values().forEach(value -> values.put(labels(value.labels()), value.value()));
        switch (metric.kind()) {
            case GAUGE -> gauges(metric.name(), metric.help(), values);
            case COUNTER -> counters(metric.name(), metric.help(), values);
            case INFO -> values.keySet().forEach(labels -> info(metric.name(), metric.help(), labels));
        }
    }

    private static Labels labels(Map<String, String> labels) {
        return Labels.of(labels.keySet().toArray(String[]::new), labels.values().toArray(String[]::new));
    }

    void info(String name, String help, Labels labels) {
        all.metricSnapshot(InfoSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(InfoSnapshot.InfoDataPointSnapshot.builder()
                        .labels(labels)
                        .build())
                .build());
    }

    void gauge(String name, String help, double value) {
        gauges(name, help, Map.of(Labels.EMPTY, value));
    }

    void gauges(String name, String help, String label, Map<String, Long> values) {
        gauges(name, help, labelled(label, values));
    }

    private void gauges(String name, String help, Map<Labels, Double> values) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        values.forEach((labels, value) -> gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value(value)
                .build()));
        all.metricSnapshot(gauge.build());
    }

    void counter(String name, String help, double value) {
        counters(name, help, Map.of(Labels.EMPTY, value));
    }

    private void counters(String name, String help, Map<Labels, Double> values) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
        values.forEach((labels, value) -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(labels)
                .value(value)
                .build()));
        all.metricSnapshot(counter.build());
    }

    /** Adds a summary without quantiles. Both maps have the same keys. */
    void summaries(String name, String help, Map<Labels, Double> counts, Map<Labels, Double> sums) {
        SummarySnapshot.Builder summary = SummarySnapshot.builder().name(name).help(help);
        counts.forEach((labels, count) -> summary.dataPoint(SummarySnapshot.SummaryDataPointSnapshot.builder()
                .labels(labels)
                .count(count.longValue())
                .sum(sums.getOrDefault(labels, 0.0))
                .build()));
        all.metricSnapshot(summary.build());
    }

    private static Map<Labels, Double> labelled(String label, Map<String, Long> values) {
        Map<Labels, Double> labelled = new LinkedHashMap<>();
        values.forEach((of, value) -> labelled.put(Labels.of(label, of), (double) value));
        return labelled;
    }
}
