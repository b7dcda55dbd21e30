package dev.banyan.bench.simulate.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.banyan.bench.simulate.SimulationMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Compares runs with an earlier output of {@code banyan simulate --json}, matched by protocol and size. */
public final class Comparison {
    /** The protocol that is assumed if an earlier run has no {@code protocol} field. */
    private static final String DEFAULT_PROTOCOL = "nice";

    private final TreeMap<String, Map<String, JsonNode>> earlierMetricsByRun = new TreeMap<>();

    private Comparison(JsonNode json) {
        JsonNode runs = json.get("runs");
        if (runs == null) {
            add(json);
        } else {
            runs.forEach(this::add);
        }
    }

    private void add(JsonNode run) {
        JsonNode members = run.get("members");
        if (members == null || !members.isInt()) {
            throw new IllegalArgumentException("it has no 'members' field; create it with --json");
        }
        JsonNode protocol = run.get("protocol");
        earlierMetricsByRun.put(
                runLabel(members.intValue(), protocol == null ? DEFAULT_PROTOCOL : protocol.asText()),
                FlatMetrics.of(run));
    }

    /**
     * Parses the earlier JSON output of one run or of a sweep (runs with several sizes or protocols).
     *
     * @throws IllegalArgumentException with the reason, if it is neither
     */
    public static Comparison withEarlier(String json) {
        try {
            return new Comparison(new ObjectMapper().readTree(json));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("it is not valid JSON (" + e.getOriginalMessage() + ")", e);
        }
    }

    /** Returns a summary of each run, followed by a line per metric that differs. */
    public List<String> lines(List<SimulationMetrics> runs) {
        List<String> lines = new ArrayList<>();
        for (SimulationMetrics run : runs) {
            String runLabel = runLabel(run.members(), run.protocol());
            Map<String, JsonNode> before = earlierMetricsByRun.get(runLabel);
            if (before == null) {
                lines.add(runLabel + ": no earlier run with this size and protocol");
            } else {
                lines.addAll(lines(runLabel, before, FlatMetrics.of(run)));
            }
        }
        return lines;
    }

    private static List<String> lines(String runLabel, Map<String, JsonNode> before, Map<String, JsonNode> after) {
        List<String> lines = new ArrayList<>();
        int unchangedCount = 0;
        for (Map.Entry<String, JsonNode> metric : after.entrySet()) {
            JsonNode oldValue = before.getOrDefault(metric.getKey(), MissingNode.getInstance());
            if (isSame(oldValue, metric.getValue())) {
                unchangedCount++;
            } else {
                lines.add(metric.getKey() + "  " + text(oldValue) + " -> " + text(metric.getValue())
                        + percentChange(oldValue, metric.getValue()));
            }
        }
        for (String removedMetric : before.keySet()) {
            if (!after.containsKey(removedMetric)) {
                lines.add(removedMetric + "  " + text(before.getOrDefault(removedMetric, MissingNode.getInstance()))
                        + " -> none");
            }
        }
        lines.add(0, runLabel + ": " + lines.size() + " metrics differ, " + unchangedCount + " are unchanged");
        return lines;
    }

    private static String runLabel(int members, String protocol) {
        return members + " members with " + protocol;
    }

    private static boolean isSame(JsonNode oldValue, JsonNode newValue) {
        return (oldValue.isNumber() && newValue.isNumber())
                ? oldValue.decimalValue().compareTo(newValue.decimalValue()) == 0
                : oldValue.equals(newValue);
    }

    private static String text(JsonNode value) {
        return value.isMissingNode() || value.isNull() ? "none" : value.asText();
    }

    private static String percentChange(JsonNode oldValue, JsonNode newValue) {
        if (!oldValue.isNumber() || !newValue.isNumber() || oldValue.doubleValue() == 0) {
            return "";
        }
        return String.format(Locale.ROOT, "  (%+.1f %%)", 100 * (newValue.doubleValue() / oldValue.doubleValue() - 1));
    }
}
