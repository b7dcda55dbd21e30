package dev.banyan.overlay;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A metric of a node, with the same name and meaning as in {@code GET /metrics} of a standalone node.
 *
 * @param name the Prometheus name, ending with the unit, such as {@code banyan_uptime_seconds}; counters omit the
 *     suffix {@code _total}
 * @param kind the metric type
 * @param help a one-sentence description
 * @param values one value for each combination of labels
 */
public record Metric(String name, Kind kind, String help, List<Value> values) {
    public Metric {
        values = List.copyOf(values);
    }

    /** The metric types. */
    public enum Kind {
        /** A value that can increase and decrease. */
        GAUGE,
        /** A value that only increases until the node stops. */
        COUNTER,
        /** A constant value of 1 whose labels carry the information. */
        INFO
    }

    /**
     * One sample of a metric.
     *
     * @param labels the labels that distinguish it from the metric's other samples, by name
     */
    public record Value(SortedMap<String, String> labels, double value) {
        public Value {
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        }
    }
}
