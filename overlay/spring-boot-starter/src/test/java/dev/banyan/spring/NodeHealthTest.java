package dev.banyan.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Metric;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeHealthTest {
    private final CompletableFuture<Object> ended = new CompletableFuture<>();
    private final CompletableFuture<ClusterView> cluster = new CompletableFuture<>();
    private final CompletableFuture<List<Metric>> metrics = new CompletableFuture<>();
    private final Map<String, Object> results =
            Map.of("name", "a", "ended", ended, "cluster", cluster, "metrics", metrics);
    private final Overlay node = (Overlay) Proxy.newProxyInstance(
            Overlay.class.getClassLoader(),
            new Class<?>[] {Overlay.class},
            (proxy, method, arguments) -> results.get(method.getName()));

    @ParameterizedTest
    @CsvSource({"MEMBER, 1, UP", "MEMBER, 0, OUT_OF_SERVICE", "JOINING, 1, OUT_OF_SERVICE", "LEAVING, 1, OUT_OF_SERVICE"
    })
    void isUpOnlyAsAnAttachedMember(ClusterView.State state, int attached, String status) {
        cluster.complete(new ClusterView(state, "", List.of(), List.of()));
        Metric.Value sample = new Metric.Value(new TreeMap<>(Map.of("group", "g")), attached);
        metrics.complete(List.of(new Metric("banyan_tree_attached", Metric.Kind.GAUGE, "", List.of(sample))));
        assertThat(NodeHealth.of(node).status()).isEqualTo(status);
    }

    @Test
    void tellsWhyTheNodeStoppedItself() {
        ended.completeExceptionally(new OverlayException("duplicate name"));
        assertThat(NodeHealth.of(node))
                .isEqualTo(new NodeHealth("DOWN", Map.of("node", "a", "reason", "duplicate name")));
    }

    @Test
    @Tag("long")
    void isDownIfTheNodeDoesNotRespond() {
        assertThat(NodeHealth.of(node))
                .isEqualTo(
                        new NodeHealth("DOWN", Map.of("node", "a", "reason", "the node did not respond within 2 s")));
    }
}
