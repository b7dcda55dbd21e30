package dev.banyan.overlay.group.status;

import dev.banyan.overlay.Metric;
import dev.banyan.overlay.Metric.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects metrics in insertion order. Values that are added under the same name are listed in one metric. */
final class MetricList {
    private final Map<String, Metric> metricsByName = new LinkedHashMap<>();
    private SortedMap<String, String> commonLabels = new TreeMap<>();

    List<Metric> all() {
        return List.copyOf(metricsByName.values());
    }

    /** Sets the label that all values added from now on will carry, replacing the previous one. */
    void setCommonLabel(String name, String value) {
        commonLabels = new TreeMap<>(Map.of(name, value));
    }

    void info(String name, String help, Map<String, String> labels) {
        add(Kind.INFO, name, help, Map.of(labels, 1));
    }

    void gauge(String name, String help, Number value) {
        add(Kind.GAUGE, name, help, Map.of(Map.of(), value));
    }

    void gauges(String name, String help, String label, Map<String, ? extends Number> values) {
        add(Kind.GAUGE, name, help, labelled(label, values));
    }

    void gauges(String name, String help, Map<Map<String, String>, ? extends Number> values) {
        add(Kind.GAUGE, name, help, values);
    }

    void counter(String name, String help, Number value) {
        add(Kind.COUNTER, name, help, Map.of(Map.of(), value));
    }

    void counters(String name, String help, String label, Map<String, ? extends Number> values) {
        add(Kind.COUNTER, name, help, labelled(label, values));
    }

    void counters(String name, String help, Map<Map<String, String>, ? extends Number> values) {
        add(Kind.COUNTER, name, help, values);
    }

    private static Map<Map<String, String>, Number> labelled(String label, Map<String, ? extends Number> values) {
        Map<Map<String, String>, Number> labelled = new LinkedHashMap<>();
        values.forEach((labelValue, value) -> labelled.put(Map.of(label, labelValue), value));
        return labelled;
    }

    private void add(Kind kind, String name, String help, Map<Map<String, String>, ? extends Number> values) {
        Metric known = metricsByName.get(name);
        List<Metric.Value> merged = new ArrayList<>(known == null ? List.of() : known.values());
        values.forEach((labels, value) -> {
            SortedMap<String, String> allLabels = new TreeMap<>(commonLabels);
            allLabels.putAll(labels);
            merged.add(new Metric.Value(allLabels, value.doubleValue()));
        });
        metricsByName.put(name, new Metric(name, kind, help, merged));
    }
}
