package dev.banyan.bench.simulate;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Records how long each member takes to attach to its first parent, and counts the later parent changes. */
final class JoinWatch {
    private static final double NANOS_PER_MILLI = 1e6;

    private final TreeMap<NodeId, Long> pendingJoinStartNanos = new TreeMap<>();
    private final List<Double> joinMillis = new ArrayList<>();
    private long parentChanges;

    void joinStarted(long nowNanos, NodeId node) {
        pendingJoinStartNanos.put(node, nowNanos);
    }

    void parentChanged(long nowNanos, NodeId node, TreeEvent.ParentChanged change) {
        if (change.to().isEmpty()) {
            return;
        }
        Long startNanos = pendingJoinStartNanos.remove(node);
        if (startNanos != null) {
            joinMillis.add((nowNanos - startNanos) / NANOS_PER_MILLI);
        } else if (!change.from().equals(change.to())) {
            parentChanges++;
        }
    }

    List<Double> joinMillis() {
        return joinMillis;
    }

    long parentChanges() {
        return parentChanges;
    }
}
