package dev.banyan.bench.simulate;

import dev.banyan.sim.SimGroup;
import dev.banyan.sim.SimNames;
import dev.banyan.sim.SimNode;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Measures the time from a parent's failure until each orphan's link to a running parent is open. */
final class Recoveries {
    private static final double NANOS_PER_MILLI = 1e6;

    private final SimGroup group;
    private final TreeMap<NodeId, Long> orphanedNanos = new TreeMap<>();
    private final List<Double> millis = new ArrayList<>();

    Recoveries(SimGroup group) {
        this.group = group;
    }

    /** Records the member's running children as orphans. */
    void beforeFailureOf(int member) {
        group.node(member).ifPresent(parent -> {
            orphanedNanos.remove(parent.id());
            for (NodeId child : parent.attachment().children()) {
                group.node(child)
                        .filter(_ -> !group.simulation().isFrozen(SimNames.index(child)))
                        .filter(node -> isParent(node, parent.id()))
                        .ifPresent(_ -> orphanedNanos.putIfAbsent(
                                child, group.simulation().nowNanos()));
            }
        });
    }

    void parentChanged(long nowNanos, NodeId node, TreeEvent.ParentChanged change) {
        boolean runs = change.to()
                .filter(parent ->
                        group.node(parent).isPresent() && !group.simulation().isFrozen(SimNames.index(parent)))
                .isPresent();
        Long since = runs ? orphanedNanos.remove(node) : null;
        if (since != null) {
            millis.add((nowNanos - since) / NANOS_PER_MILLI);
        }
    }

    /** Returns the recovery times of the orphans that have a parent again. */
    List<Double> millis() {
        return millis;
    }

    /** Returns the number of living orphans that have no parent yet. */
    int pendingCount() {
        return (int) orphanedNanos.keySet().stream()
                .filter(node -> group.node(node).isPresent())
                .count();
    }

    private static boolean isParent(SimNode child, NodeId parent) {
        return child.attachment().parent().filter(parent::equals).isPresent();
    }
}
