package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Metric;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayMetrics;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an embedded node tells Micrometer, as Prometheus reads it from there. */
@Tag("long")
class OverlayMetricsTest {
    @TempDir
    Path directory;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private Set<String> names() {
        return registry.scrape()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceFirst("[{ ].*", ""))
                .collect(Collectors.toSet());
    }

    @Test
    void prometheusFindsTheSameNamesAsAtANodeThatIsAProcessOfItsOwn() throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            Overlay node = nodes.start("a", settings -> settings);
            new OverlayMetrics(node, Tags.of("service", "shop")).bindTo(registry);
            assertThat(names()).containsExactly("banyan_uptime_seconds");

            nodes.party("g", "a").receiveEverywhere();
            await().until(() -> names().contains("banyan_tree_attached"));
            Set<String> told = node.metrics().toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS).stream()
                    .filter(metric -> !metric.values().isEmpty())
                    .map(OverlayMetricsTest::nameAtPrometheus)
                    .collect(Collectors.toSet());
            assertThat(told).contains("banyan_link_sent_bytes_total", "banyan_disk_free_bytes", "banyan_node_info");
            assertThat(names()).isEqualTo(told);
            assertThat(registry.scrape().lines())
                    .contains("banyan_tree_attached{group=\"g\",service=\"shop\"} 1.0")
                    .anyMatch(line -> line.startsWith("# HELP banyan_tree_attached 1 if the node has received"));

            node.close();
            await().until(() -> names().isEmpty());
        }
    }

    private static String nameAtPrometheus(Metric metric) {
        return metric.name()
                + switch (metric.kind()) {
                    case COUNTER -> "_total";
                    case INFO -> "_info";
                    case GAUGE -> "";
                };
    }

    @Test
    void metersExistAfterBindingEvenIfTheNodeRespondsSlowly() {
        Metric metric = new Metric(
                "banyan_tree_attached", Metric.Kind.GAUGE, "", List.of(new Metric.Value(new TreeMap<>(), 1)));
        Overlay slow = (Overlay) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Overlay.class},
                (proxy, method, arguments) -> method.getName().equals("metrics")
                        ? new CompletableFuture<>().completeOnTimeout(List.of(metric), 1200, TimeUnit.MILLISECONDS)
                        : new CompletableFuture<>());
        SimpleMeterRegistry registry = new SimpleMeterRegistry();

        new OverlayMetrics(slow).bindTo(registry);

        assertThat(registry.find("banyan.tree.attached").gauge()).isNotNull();
    }
}
