package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.banyan.overlay.Repository;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The alerts and the dashboard in conf/ use what {@code GET /metrics} tells, and use it right. */
@Tag("long")
class MonitoringFilesTest {
    private static final Path CONF = Repository.ROOT.resolve("conf");
    /** Prometheus itself gives every sample these. */
    private static final Set<String> ALWAYS = Set.of("job", "instance");

    private static final Pattern LABEL = Pattern.compile("(\\w+)\\s*(?:=~|!~|!=|=)\\s*\"");
    private static final Pattern METRIC =
            Pattern.compile("\\b((?:banyan|jvm|process)_\\w+|up)\\b\\s*(?:\\{([^}]*)})?(\\[[^]]+])?");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|without|on|group_left)\\s*\\(([^)]*)\\)");
    private static final Pattern TEXT_LABEL = Pattern.compile("\\{\\{\\s*(?:\\$labels\\.)?(\\w+)\\s*}}");
    private static final Pattern RATE = Pattern.compile("(?:rate|increase)\\($");

    private static final Map<String, Known> KNOWN = known();

    /** @param counts whether it only grows, so that its rate is what tells something */
    private record Known(boolean counts, Set<String> labels) {}

    /** An expression, and texts that name labels of its result. */
    record Use(String where, String expression, List<String> texts) {
        @Override
        public String toString() {
            return where;
        }
    }

    private static Map<String, Known> known() {
        Map<String, Known> known = new TreeMap<>(Map.of("up", new Known(false, Set.of())));
        // Micrometer's names.
        known.put("jvm_gc_pause_seconds_sum", new Known(true, Set.of()));
        known.put("process_files_open_files", new Known(false, Set.of()));
        known.put("process_files_max_files", new Known(false, Set.of()));
        boolean counts = false;
        for (String line : new String(PrometheusMetrics.of(FakeBackend.STATUS), StandardCharsets.UTF_8)
                .lines()
                .toList()) {
            if (line.startsWith("# TYPE ")) {
                counts = line.endsWith(" counter") || line.endsWith(" summary");
            } else if (!line.startsWith("#")) {
                Set<String> labels = LABEL.matcher(line)
                        .results()
                        .map(label -> label.group(1))
                        .collect(Collectors.toCollection(TreeSet::new));
                known.put(line.replaceFirst("[{ ].*", ""), new Known(counts, labels));
            }
        }
        return known;
    }

    private static JsonNode read(ObjectMapper format, String file) {
        try {
            return format.readTree(CONF.resolve(file).toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<JsonNode> all(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    private static List<JsonNode> rules() {
        return all(read(new YAMLMapper(), "alerts.yml").get("groups"))
                .flatMap(group -> all(group.get("rules")))
                .toList();
    }

    static Stream<Use> uses() {
        Stream<Use> alerts = rules().stream()
                .map(rule -> new Use(
                        rule.get("alert").textValue(),
                        rule.get("expr").textValue(),
                        all(rule.get("annotations")).map(JsonNode::textValue).toList()));
        JsonNode dashboard = read(new ObjectMapper(), "dashboard.json");
        Stream<Use> panels = all(dashboard.get("panels"))
                .filter(panel -> panel.has("targets"))
                .flatMap(panel -> all(panel.get("targets"))
                        .map(target -> new Use(
                                panel.get("title").textValue(),
                                target.get("expr").textValue(),
                                List.of(target.get("legendFormat").textValue()))));
        return Stream.concat(alerts, panels);
    }

    @ParameterizedTest
    @MethodSource("uses")
    void everyMetricAndLabelExistsAndHasTheRightType(Use use) {
        Set<String> labels = new TreeSet<>(ALWAYS);
        List<MatchResult> metrics = METRIC.matcher(use.expression()).results().toList();
        assertThat(metrics).isNotEmpty();
        for (MatchResult metric : metrics) {
            assertThat(KNOWN).containsKey(metric.group(1));
            Known known = KNOWN.get(metric.group(1));
            labels.addAll(known.labels());
            if (metric.group(2) != null) {
                assertThat(LABEL.matcher(metric.group(2)).results().map(label -> label.group(1)))
                        .allMatch(label ->
                                ALWAYS.contains(label) || known.labels().contains(label));
            }
            boolean isRate = metric.group(3) != null
                    && RATE.matcher(use.expression().substring(0, metric.start()))
                            .find();
            assertThat(isRate).as("the rate of " + metric.group(1)).isEqualTo(known.counts());
        }
        List<String> named = new ArrayList<>();
        GROUPING.matcher(use.expression())
                .results()
                .forEach(grouping -> named.addAll(List.of(grouping.group(1).split("\\s*,\\s*"))));
        assertThat(labels).containsAll(named);
        Set<String> left = use.expression().contains(" by (") ? Set.copyOf(named) : labels;
        use.texts()
                .forEach(text -> assertThat(left)
                        .containsAll(TEXT_LABEL
                                .matcher(text)
                                .results()
                                .map(label -> label.group(1))
                                .toList()));
    }

    @Test
    void everyAlertSaysWhatIsWrongAndWhatToDo() {
        assertThat(rules()).hasSizeGreaterThan(10).allSatisfy(rule -> {
            assertThat(rule.at("/annotations/summary").asText())
                    .as(rule.toString())
                    .isNotBlank();
            assertThat(rule.at("/annotations/action").asText())
                    .as(rule.toString())
                    .endsWith(".");
            assertThat(rule.at("/labels/severity").asText()).isIn("critical", "warning");
        });
    }

    /** By the program that Prometheus has for it, where that is installed. */
    @Test
    void alertsFireWhenSomethingIsWrongAndOnlyThen() throws Exception {
        boolean installed = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "promtool")));
        assumeTrue(installed, "no promtool");
        Process promtool = new ProcessBuilder(
                        "promtool", "test", "rules", "src/test/resources/dev/banyan/server/admin/alerts-test.yml")
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }

    @Test
    void theChoicesOfTheDashboardAreLabelsThatExist() {
        Pattern choice = Pattern.compile("label_values\\((\\w+).*, (\\w+)\\)");
        List<String> queries = all(read(new ObjectMapper(), "dashboard.json").at("/templating/list"))
                .filter(variable -> variable.has("definition"))
                .map(variable -> variable.get("definition").textValue())
                .toList();
        assertThat(queries).isNotEmpty().allSatisfy(query -> {
            Matcher parts = choice.matcher(query);
            assertThat(parts.matches()).isTrue();
            assertThat(KNOWN).containsKey(parts.group(1));
            assertThat(ALWAYS).contains(parts.group(2));
        });
    }
}
