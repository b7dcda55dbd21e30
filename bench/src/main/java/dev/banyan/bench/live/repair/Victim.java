package dev.banyan.bench.live.repair;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.EmbeddedNode;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/** The node into which a fault is injected: the non-root node with the most children. */
record Victim(String name, int children) {
    /** Chooses the victim from the root's view, or throws a {@link BenchException} if only the root has children. */
    static Victim of(EmbeddedNode.TreeView tree) {
        return childCountsExceptRoot(tree).entrySet().stream()
                .max(Comparator.comparing(Map.Entry<String, Integer>::getValue)
                        .thenComparing(Map.Entry::getKey, Comparator.reverseOrder()))
                .map(node -> new Victim(node.getKey(), node.getValue()))
                .orElseThrow(
                        () -> new BenchException("only the root has children; choose a smaller --fan-out: " + tree));
    }

    /** Returns whether some node other than the root has children, so that {@link #of} succeeds. */
    static boolean exists(EmbeddedNode.TreeView tree) {
        return !childCountsExceptRoot(tree).isEmpty();
    }

    private static Map<String, Integer> childCountsExceptRoot(EmbeddedNode.TreeView tree) {
        Map<String, Integer> childCounts = new TreeMap<>();
        tree.parents().values().forEach(parent -> childCounts.merge(parent, 1, Integer::sum));
        childCounts.remove(tree.root());
        return childCounts;
    }
}
