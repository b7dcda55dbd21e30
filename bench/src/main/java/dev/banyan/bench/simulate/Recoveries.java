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
    private final TreeMap<NodeId, Long> orphanedAtNanos = new TreeMap<>();
    private final List<Double> recoveryMillis = new ArrayList<>();

    Recoveries(SimGroup group) {
        this.group = group;
    }

    /** Records the member's running children as orphans. If the member is itself an orphan, forgets that. */
    void beforeFailureOf(int member) {
        group.node(member).ifPresent(parent -> {
            orphanedAtNanos.remove(parent.id());
            for (NodeId child : parent.attachment().children()) {
                group.node(child)
                        .filter(_ -> !group.simulation().isFrozen(SimNames.index(child)))
                        .filter(node -> isParent(node, parent.id()))
                        .ifPresent(_ -> orphanedAtNanos.putIfAbsent(
                                child, group.simulation().nowNanos()));
            }
        });
    }

    void parentChanged(long nowNanos, NodeId node, TreeEvent.ParentChanged change) {
        boolean hasRunningParent = change.to()
                .filter(parent ->
                        group.node(parent).isPresent() && !group.simulation().isFrozen(SimNames.index(parent)))
                .isPresent();
        Long since = hasRunningParent ? orphanedAtNanos.remove(node) : null;
        if (since != null) {
            recoveryMillis.add((nowNanos - since) / NANOS_PER_MILLI);
        }
    }

    /** Returns the recovery times of the orphans that have a parent again. */
    List<Double> recoveryMillis() {
        return recoveryMillis;
    }

    /** Returns the number of living orphans that have no parent yet. */
    int pendingCount() {
        return (int) orphanedAtNanos.keySet().stream()
                .filter(node -> group.node(node).isPresent())
                .count();
    }

    private static boolean isParent(SimNode child, NodeId parent) {
        return child.attachment().parent().filter(parent::equals).isPresent();
    }
}
