package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.GeneratedPage;
import dev.banyan.overlay.Metric;
import dev.banyan.overlay.Recording;
import dev.banyan.overlay.group.status.NodeMetrics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the metrics reference from the output of {@code GET /metrics}. */
class MetricsPageTest {
    private static final Pattern FAMILY = Pattern.compile("(?m)^# HELP (\\w+) (.*)\n# TYPE \\1 (\\w+)\n((?:\\w.*\n)+)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern SETTING = Pattern.compile("banyan(\\.[a-z-]+)+");

    /** Each metric is listed under the first section whose pattern matches its name. */
    private static final List<Section> SECTIONS = List.of(
            new Section(
                    "Node and cluster", "banyan_(build|node|uptime|cluster|group|certificate|signatures|revoked)_.*"),
            new Section("Tree", "banyan_tree_.*"),
            new Section("Links", "banyan_(link|messages|limit|cross_site_limit)_.*"),
            new Section("Transfers and downloads", "banyan_(transfer|fetched).*"),
            new Section("Deployments", "banyan_deployment_.*"),
            new Section("Topics", "banyan_(topics|durable|stream|publishers|subscriptions|demotions|slow).*"),
            new Section("Resources", "banyan_(disk|stored|buffer|event_loop|pause).*"),
            new Section("JVM and process", "(jvm|process)_.*"));

    private static final String INTRODUCTION = """
            # Metrics

            A standalone node exposes these metrics in the Prometheus text format at `GET /metrics` of its
            [admin API](admin-api.md). [Monitoring](../guides/monitoring.md) describes scraping, alerts and the dashboard.

            - Counters restart from 0 with the node.
            - A labelled series may be absent until it has a value. The certificate metrics are absent without TLS.
            - The JVM and process metrics have the names that the Prometheus Java client uses.
            - An [embedded node](../guides/embed.md#metrics) publishes the `banyan_` metrics, except `banyan_build_info`, through
              Micrometer. There, the metrics marked *per group* have the additional label `group`.
            """;

    private record Section(String title, String namePattern) {}

    private record Family(String name, String help, String type, Set<String> labels) {}

    @Test
    void theReferenceListsEveryMetric() throws IOException {
        Map<String, List<String>> rows = new LinkedHashMap<>();
        SECTIONS.forEach(section -> rows.put(section.title(), new ArrayList<>()));
        families().forEach(family -> rows.get(sectionOf(family).title()).add(row(family)));

        StringBuilder page = new StringBuilder(INTRODUCTION);
        rows.forEach((title, lines) -> page.append("\n## " + title + "\n\n")
                .append("| Metric | Type | Labels | Description |\n|---|---|---|---|\n")
                .append(String.join("", lines)));
        GeneratedPage.verify("reference/metrics.md", page.toString());
    }

    /** A metric without a sample would be missing from the page. */
    @Test
    void theSampleStatusGivesEveryMetricAValue() {
        assertThat(FakeBackend.STATUS).hasNoNullFieldsOrProperties();
        assertThat(NodeMetrics.of(FakeBackend.STATUS))
                .allSatisfy(
                        metric -> assertThat(metric.values()).as(metric.name()).isNotEmpty());
    }

    @Test
    void everyReleasedMetricKeepsItsTypeAndLabels() throws IOException {
        Set<String> facts = new TreeSet<>();
        for (Family family : families()) {
            facts.add(family.name() + " " + family.type());
            family.labels().forEach(label -> facts.add(family.name() + " label " + label));
        }
        Recording.of("metrics").verify(facts);
    }

    private static List<Family> families() {
        return FAMILY.matcher(new String(PrometheusMetrics.of(FakeBackend.STATUS), StandardCharsets.UTF_8))
                .results()
                .map(family -> new Family(
                        family.group(1),
                        family.group(2),
                        family.group(3),
                        LABEL.matcher(family.group(4))
                                .results()
                                .map(label -> label.group(1))
                                .collect(Collectors.toCollection(TreeSet::new))))
                .toList();
    }

    private static Section sectionOf(Family family) {
        return SECTIONS.stream()
                .filter(section -> family.name().matches(section.namePattern()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no section matches " + family.name()));
    }

    private static String row(Family family) {
        return "| `%s` | %s | %s | %s |\n"
                .formatted(
                        family.name(),
                        family.type() + (isPerGroup(family) ? ", per group" : ""),
                        family.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", ")),
                        SETTING.matcher(family.help()).replaceAll("`$0`"));
    }

    private static boolean isPerGroup(Family family) {
        return NodeMetrics.of(0, List.of(FakeBackend.STATUS)).stream()
                .filter(metric -> family.name().matches(metric.name() + "(_total)?"))
                .map(Metric::values)
                .anyMatch(values -> values.get(0).labels().containsKey("group"));
    }
}
