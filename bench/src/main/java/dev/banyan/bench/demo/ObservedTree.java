package dev.banyan.bench.demo;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.overlay.TreeSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The tree, assembled from the snapshots of its living members at about one moment. Immutable. */
final class ObservedTree {
    /** A snapshot usually takes milliseconds, but can take seconds on a busy machine. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(10);

    private final String source;
    private final Map<String, DemoNode> nodes = new LinkedHashMap<>();
    private final Map<String, TreeSnapshot> snapshots = new TreeMap<>();

    /** @param snapshots by node name, without the nodes that did not answer */
    ObservedTree(List<DemoNode> living, Map<String, TreeSnapshot> snapshots) {
        this.source = living.getFirst().name();
        living.forEach(node -> nodes.put(node.name(), node));
        this.snapshots.putAll(snapshots);
    }

    /** Queries the living nodes, of which the first is the source. */
    static ObservedTree query(List<DemoNode> living, Deadline deadline) {
        Deadline snapshotDeadline = deadline.atMost(SNAPSHOT_TIMEOUT);
        Map<DemoNode, CompletableFuture<TreeSnapshot>> asked = new LinkedHashMap<>();
        living.forEach(node -> asked.put(node, node.group().tree().toCompletableFuture()));
        Map<String, TreeSnapshot> snapshots = new TreeMap<>();
        asked.forEach((node, answer) ->
                awaitSnapshot(answer, snapshotDeadline).ifPresent(s -> snapshots.put(node.name(), s)));
        return new ObservedTree(living, snapshots);
    }

    private static Optional<TreeSnapshot> awaitSnapshot(CompletableFuture<TreeSnapshot> answer, Deadline deadline) {
        try {
            return Optional.of(answer.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException | ExecutionException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("the demo was interrupted", e);
        }
    }

    String source() {
        return source;
    }

    Optional<TreeSnapshot> snapshotOf(String node) {
        return Optional.ofNullable(snapshots.get(node));
    }

    Optional<String> parentOf(String node) {
        return snapshotOf(node).flatMap(TreeSnapshot::parent);
    }

    /** Living nodes that name {@code node} as their parent, in the order of their names. */
    List<DemoNode> childrenOf(String node) {
        return snapshots.values().stream()
                .filter(snapshot -> snapshot.parent().filter(node::equals).isPresent())
                .flatMap(snapshot -> Optional.ofNullable(nodes.get(snapshot.self())).stream())
                .toList();
    }

    Optional<DemoNode> node(String name) {
        return Optional.ofNullable(nodes.get(name));
    }

    /** Returns, in start order, each living node that is not attached below the source or is unknown to it. */
    List<DemoNode> unattachedNodes() {
        Set<String> knownToSource = new TreeSet<>();
        snapshotOf(source).ifPresent(root -> root.subtree().forEach(member -> knownToSource.add(member.name())));
        return nodes.values().stream()
                .filter(node -> !isAttached(node, knownToSource))
                .toList();
    }

    private boolean isAttached(DemoNode node, Set<String> knownToSource) {
        boolean hasSourceAsRoot = snapshotOf(node.name())
                .filter(s -> s.attached() && s.root().filter(source::equals).isPresent())
                .isPresent();
        return hasSourceAsRoot
                && (node.name().equals(source)
                        ? parentOf(source).isEmpty()
                        : knownToSource.contains(node.name())
                                && pathFromSource(node.name()).isPresent());
    }

    /** The nodes from the source down to the named node, both included; empty while the chain of parents does not reach the source. */
    Optional<List<DemoNode>> pathFromSource(String name) {
        List<DemoNode> path = new ArrayList<>();
        Optional<String> next = Optional.of(name);
        while (next.isPresent() && path.size() < nodes.size()) {
            Optional<DemoNode> node = node(next.get());
            if (node.isEmpty()) {
                return Optional.empty();
            }
            path.add(0, node.get());
            if (next.get().equals(source)) {
                return Optional.of(path);
            }
            next = parentOf(next.get());
        }
        return Optional.empty();
    }

    /** Returns the stretch of each attached receiver (delay along the tree / direct delay), in ascending order. */
    List<Double> stretches() {
        return nodes.values().stream()
                .filter(node -> !node.name().equals(source))
                .flatMap(node -> pathFromSource(node.name()).stream())
                .map(ObservedTree::stretch)
                .sorted()
                .toList();
    }

    private static double stretch(List<DemoNode> path) {
        long treeDelayNanos = 0;
        for (int i = 1; i < path.size(); i++) {
            treeDelayNanos += path.get(i - 1).location().delayNanos(path.get(i).location());
        }
        long directDelayNanos =
                path.getFirst().location().delayNanos(path.getLast().location());
        return (double) treeDelayNanos / directDelayNanos;
    }
}
