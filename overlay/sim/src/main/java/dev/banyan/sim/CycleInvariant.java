package dev.banyan.sim;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.SimInvariant;
import dev.banyan.tree.sim.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no cycle of parent pointers lasts longer than the protocol needs to repair it ({@link
 * SimGroup#maxCycleNanos}). The check runs at intervals of virtual time. It follows parent pointers only from the
 * nodes whose parent has changed, unless the previous check found a cycle. Cycles that contain a frozen (suspended)
 * node are ignored, because that node cannot react.
 */
final class CycleInvariant implements SimInvariant {
    private static final long CHECK_INTERVAL_NANOS = 250_000_000;

    private final SimGroup group;
    private final TreeSet<Integer> reparented = new TreeSet<>();
    private boolean cycleSeen;
    private long nextCheckNanos;
    private @Nullable List<NodeId> cycle;
    private long cycleSinceNanos;

    CycleInvariant(SimGroup group) {
        this.group = group;
    }

    /** Records that a node's parent has changed. Every new cycle contains such a node. */
    void parentChanged(int node) {
        reparented.add(node);
    }

    private Optional<List<NodeId>> findCycle() {
        Optional<List<NodeId>> found = cycleSeen ? TreeShape.findCycle(group) : TreeShape.findCycle(group, reparented);
        cycleSeen = found.isPresent();
        reparented.clear();
        return found;
    }

    @Override
    public Optional<String> violation(Simulation simulation, int changedNode) {
        if (simulation.nowNanos() < nextCheckNanos) {
            return Optional.empty();
        }
        nextCheckNanos = simulation.nowNanos() + CHECK_INTERVAL_NANOS;
        List<NodeId> found = findCycle()
                .filter(c -> c.stream().noneMatch(n -> simulation.isFrozen(SimNames.index(n))))
                .orElse(null);
        if (found == null || !found.equals(cycle)) {
            cycle = found;
            cycleSinceNanos = simulation.nowNanos();
            return Optional.empty();
        }
        long age = simulation.nowNanos() - cycleSinceNanos;
        return age > group.maxCycleNanos()
                ? Optional.of("cycle of " + found + " for " + age / 1_000_000 + " ms")
                : Optional.empty();
    }
}
