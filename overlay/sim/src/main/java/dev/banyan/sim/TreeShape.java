package dev.banyan.sim;

import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Checks the graph that the parent pointers of all running nodes form. */
final class TreeShape {
    private TreeShape() {}

    /** Describes why the running nodes do not form a single tree; empty if they do. */
    static Optional<String> treeDefect(SimGroup group) {
        List<SimNode> alive = group.alive();
        NodeId root = null;
        for (SimNode node : alive) {
            Optional<NodeId> parent = node.attachment().parent();
            if (parent.isEmpty()) {
                if (root != null) {
                    return Optional.of("both " + root + " and " + node.id() + " have no parent");
                }
                root = node.id();
            } else {
                Optional<SimNode> parentNode = group.node(parent.get());
                if (parentNode.isEmpty()) {
                    return Optional.of("the parent of " + node.id() + ", " + parent.get() + ", is dead");
                }
                if (!parentNode.get().attachment().children().contains(node.id())) {
                    return Optional.of(parent.get() + " does not know its child " + node.id());
                }
                if (!node.attachment().isAttached()) {
                    return Optional.of(node.id() + " receives no root heartbeat");
                }
            }
        }
        if (root == null) {
            return alive.isEmpty() ? Optional.empty() : Optional.of("there is no root");
        }
        return findCycle(group).map(c -> "cycle " + c);
    }

    /** Returns the nodes of a cycle of parent pointers, if there is one. */
    static Optional<List<NodeId>> findCycle(SimGroup group) {
        return findCycle(group, IntStream.range(0, group.indexBound()).boxed().toList());
    }

    /**
     * Returns the nodes of a cycle of parent pointers that is reachable from one of the start nodes, if there is one.
     */
    static Optional<List<NodeId>> findCycle(SimGroup group, Collection<Integer> starts) {
        Map<NodeId, Integer> walkByVisitedNode = new TreeMap<>();
        int walk = 0;
        for (int start : starts) {
            walk++;
            @Nullable SimNode current = group.node(start).orElse(null);
            while (current != null && walkByVisitedNode.putIfAbsent(current.id(), walk) == null) {
                current = current.attachment().parent().flatMap(group::node).orElse(null);
            }
            if (current != null && walkByVisitedNode.getOrDefault(current.id(), 0) == walk) {
                return Optional.of(cycleFrom(group, current));
            }
        }
        return Optional.empty();
    }

    private static List<NodeId> cycleFrom(SimGroup group, SimNode start) {
        TreeSet<NodeId> members = new TreeSet<>();
        Optional<SimNode> current = Optional.of(start);
        while (current.isPresent() && members.add(current.get().id())) {
            current = current.get().attachment().parent().flatMap(group::node);
        }
        return List.copyOf(members);
    }
}
