package dev.banyan.spring;

import dev.banyan.overlay.ClusterView;
import dev.banyan.overlay.Metric;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The health of a node, independent of the Spring Boot version.
 *
 * @param status the code of an Actuator status
 * @param details what the health endpoint shows; never secrets
 */
record NodeHealth(String status, Map<String, Object> details) {
    static final String REASON = "reason";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String DETACHED = "detached";

    /** Queries the node. Blocks for at most two seconds. */
    static NodeHealth of(Overlay node) {
        return healthCheck(node).get();
    }

    /**
     * Returns a reusable health check. It calls {@link Overlay#ended} only once, because the node retains every future
     * that is derived from the result.
     */
    static Supplier<NodeHealth> healthCheck(Overlay node) {
        CompletableFuture<?> ended = node.ended().toCompletableFuture();
        return () -> of(node, ended);
    }

    private static NodeHealth of(Overlay node, CompletableFuture<?> ended) {
        try {
            if (ended.isDone()) {
                ended.get();
                return down(node, "the node has stopped");
            }
            return node.cluster()
                    .thenCombine(node.metrics(), (view, metrics) -> running(node, view, attachmentByGroup(metrics)))
                    .toCompletableFuture()
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | OverlayException e) {
            return down(node, reason(e));
        } catch (TimeoutException e) {
            return down(node, "the node did not respond within " + TIMEOUT.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return down(node, "the health check was interrupted");
        }
    }

    /** Returns the message of a failure, unwrapping an {@link ExecutionException}. */
    static String reason(Exception failure) {
        Throwable cause = failure.getCause();
        Throwable actual = failure instanceof ExecutionException && cause != null ? cause : failure;
        return Objects.requireNonNullElse(actual.getMessage(), actual.toString());
    }

    private static NodeHealth running(Overlay node, ClusterView view, Map<String, String> attachmentByGroup) {
        String state = view.state().name().toLowerCase(Locale.ROOT);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("node", node.name());
        details.put("cluster", state);
        details.put("groups", attachmentByGroup);
        if (view.state() != ClusterView.State.MEMBER) {
            details.put(
                    REASON, view.obstacle().orElse(view.detail().isEmpty() ? "the node is " + state : view.detail()));
        } else if (attachmentByGroup.isEmpty()) {
            details.put(REASON, "the node is in no group");
            return new NodeHealth("UNKNOWN", details);
        } else if (attachmentByGroup.containsValue(DETACHED)) {
            details.put(REASON, "the node is not attached to the tree of every group");
        }
        return new NodeHealth(details.containsKey(REASON) ? "OUT_OF_SERVICE" : "UP", details);
    }

    /** Returns each group's attachment state. It is read from the metrics, which also cover the groups that are not beans. */
    private static Map<String, String> attachmentByGroup(List<Metric> metrics) {
        Map<String, String> attachmentByGroup = new TreeMap<>();
        metrics.stream()
                .filter(metric -> metric.name().equals("banyan_tree_attached"))
                .flatMap(metric -> metric.values().stream())
                .forEach(sample -> attachmentByGroup.put(
                        sample.labels().getOrDefault("group", ""), sample.value() > 0 ? "attached" : DETACHED));
        return attachmentByGroup;
    }

    private static NodeHealth down(Overlay node, String reason) {
        return new NodeHealth("DOWN", new TreeMap<>(Map.of("node", node.name(), REASON, reason)));
    }
}
