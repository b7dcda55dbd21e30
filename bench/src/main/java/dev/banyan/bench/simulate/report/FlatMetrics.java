package dev.banyan.bench.simulate.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.banyan.bench.simulate.SimulationMetrics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Flattens {@link SimulationMetrics} to names and values in declaration order; nested ones as {@code outer.inner}. */
public final class FlatMetrics {
    /** Keeps trailing zeros, as in 1.500. */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private FlatMetrics() {}

    static Map<String, JsonNode> of(SimulationMetrics metrics) {
        return of(MAPPER.valueToTree(metrics));
    }

    static Map<String, JsonNode> of(JsonNode metrics) {
        Map<String, JsonNode> flat = new LinkedHashMap<>();
        flatten("", metrics, flat);
        return flat;
    }

    private static void flatten(String prefix, JsonNode node, Map<String, JsonNode> flat) {
        node.properties().forEach(field -> {
            if (field.getValue().isObject()) {
                flatten(prefix + field.getKey() + ".", field.getValue(), flat);
            } else {
                flat.put(prefix + field.getKey(), field.getValue());
            }
        });
    }

    /** Returns CSV (RFC 4180): a header, then one line per run. There must be a run. Missing values are empty. */
    public static List<String> csv(List<SimulationMetrics> runs) {
        List<Map<String, JsonNode>> rows = runs.stream().map(FlatMetrics::of).toList();
        List<String> names = names(rows);
        return Stream.concat(
                        Stream.of(String.join(",", names)),
                        rows.stream()
                                .map(row -> names.stream()
                                        .map(name -> cell(row.get(name)))
                                        .collect(Collectors.joining(","))))
                .toList();
    }

    /** Returns the union of the metric names of all runs. */
    static List<String> names(List<Map<String, JsonNode>> runs) {
        Map<String, JsonNode> union = new LinkedHashMap<>();
        runs.forEach(run -> run.forEach(union::putIfAbsent));
        // A nested record that is null in one run appears there under its own name, which is not a column.
        TreeSet<String> nestedRecordNames = new TreeSet<>();
        union.keySet().stream()
                .filter(n -> n.contains("."))
                .forEach(n -> nestedRecordNames.add(n.substring(0, n.indexOf('.'))));
        return union.keySet().stream()
                .filter(n -> !nestedRecordNames.contains(n))
                .toList();
    }

    /** Returns the text of a value; empty if it is missing or null. */
    static String text(@Nullable JsonNode value) {
        return value == null || value.isNull() ? "" : value.asText();
    }

    private static String cell(@Nullable JsonNode value) {
        String text = text(value);
        return text.matches("[^\",\\r\\n]*") ? text : "\"" + text.replace("\"", "\"\"") + "\"";
    }
}
