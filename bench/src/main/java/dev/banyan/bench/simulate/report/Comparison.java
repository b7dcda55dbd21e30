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
    private static final String NICE = "nice";

    private final TreeMap<String, Map<String, JsonNode>> earlier = new TreeMap<>();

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
        earlier.put(name(members.intValue(), protocol == null ? NICE : protocol.asText()), FlatMetrics.of(run));
    }

    /**
     * Parses the earlier JSON output of one run or of a sweep (runs with several sizes or protocols).
     *
     * @throws IllegalArgumentException with the reason, if it is neither
     */
    public static Comparison with(String json) {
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
            String name = name(run.members(), run.protocol());
            Map<String, JsonNode> before = earlier.get(name);
            if (before == null) {
                lines.add(name + ": no earlier run with this size and protocol");
            } else {
                lines.addAll(lines(name, before, FlatMetrics.of(run)));
            }
        }
        return lines;
    }

    private static List<String> lines(String name, Map<String, JsonNode> before, Map<String, JsonNode> now) {
        List<String> lines = new ArrayList<>();
        int same = 0;
        for (Map.Entry<String, JsonNode> figure : now.entrySet()) {
            JsonNode was = before.getOrDefault(figure.getKey(), MissingNode.getInstance());
            if (isSame(was, figure.getValue())) {
                same++;
            } else {
                lines.add(figure.getKey() + "  " + text(was) + " -> " + text(figure.getValue())
                        + percentChange(was, figure.getValue()));
            }
        }
        for (String gone : before.keySet()) {
            if (!now.containsKey(gone)) {
                lines.add(gone + "  " + text(before.getOrDefault(gone, MissingNode.getInstance())) + " -> none");
            }
        }
        lines.add(0, name + ": " + lines.size() + " metrics differ, " + same + " are unchanged");
        return lines;
    }

    private static String name(int members, String protocol) {
        return members + " members with " + protocol;
    }

    private static boolean isSame(JsonNode was, JsonNode is) {
        return (was.isNumber() && is.isNumber())
                ? was.decimalValue().compareTo(is.decimalValue()) == 0
                : was.equals(is);
    }

    private static String text(JsonNode value) {
        return value.isMissingNode() || value.isNull() ? "none" : value.asText();
    }

    private static String percentChange(JsonNode was, JsonNode is) {
        if (!was.isNumber() || !is.isNumber() || was.doubleValue() == 0) {
            return "";
        }
        return String.format(Locale.ROOT, "  (%+.1f %%)", 100 * (is.doubleValue() / was.doubleValue() - 1));
    }
}
