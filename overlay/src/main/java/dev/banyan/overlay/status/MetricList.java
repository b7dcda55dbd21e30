package dev.banyan.overlay.status;

import dev.banyan.overlay.Metric;
import dev.banyan.overlay.Metric.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Gathers metrics in their order. One that is told of several groups is one metric, whose values have a label for the group. */
final class MetricList {
    private final Map<String, Metric> all = new LinkedHashMap<>();
    private SortedMap<String, String> everywhere = new TreeMap<>();

    List<Metric> all() {
        return List.copyOf(all.values());
    }

    /** What is told from now on has that label too. */
    void label(String name, String value) {
        everywhere = new TreeMap<>(Map.of(name, value));
    }

    void info(String name, String help, Map<String, String> labels) {
        add(Kind.INFO, name, help, Map.of(labels, 1));
    }

    void gauge(String name, String help, double value) {
        add(Kind.GAUGE, name, help, Map.of(Map.of(), value));
    }

    void gauges(String name, String help, String label, Map<String, ? extends Number> values) {
        add(Kind.GAUGE, name, help, labelled(label, values));
    }

    void gauges(String name, String help, Map<Map<String, String>, ? extends Number> values) {
        add(Kind.GAUGE, name, help, values);
    }

    void counter(String name, String help, double value) {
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
        values.forEach((of, value) -> labelled.put(Map.of(label, of), value));
        return labelled;
    }

    private void add(Kind kind, String name, String help, Map<Map<String, String>, ? extends Number> values) {
        Metric known = all.get(name);
        List<Metric.Value> sum = new ArrayList<>(known == null ? List.of() : known.values());
        values.forEach((labels, value) -> {
            SortedMap<String, String> together = new TreeMap<>(everywhere);
            together.putAll(labels);
            sum.add(new Metric.Value(together, value.doubleValue()));
        });
        all.put(name, new Metric(name, kind, help, sum));
    }
}
