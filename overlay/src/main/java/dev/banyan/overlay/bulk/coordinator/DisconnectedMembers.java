package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * On the root: members that have lost their path to it, but are not known to have stopped. Most reattach within seconds and keep receiving
 * meanwhile, so they stay in the roster and in plans; removing and adding them would replace everybody's links twice. A member that does not
 * reattach before the timeout counts as gone. Bounded by the size of the roster.
 */
final class DisconnectedMembers {
    private final long patienceNanos;
    /** Who was lost first comes first. */
    private final LinkedHashMap<NodeId, Long> untilNanos = new LinkedHashMap<>();

    DisconnectedMembers(long patienceNanos) {
        this.patienceNanos = patienceNanos;
    }

    void lost(NodeId member, long nowNanos) {
        untilNanos.remove(member);
        untilNanos.put(member, nowNanos + patienceNanos);
    }

    /** The member is not in the roster; it was perhaps lost by a root before. */
    void missed(NodeId member, long nowNanos) {
        untilNanos.putIfAbsent(member, nowNanos + patienceNanos);
    }

    /** It has found a way again, or it is known what became of it. */
    void remove(NodeId member) {
        untilNanos.remove(member);
    }

    boolean isEmpty() {
        return untilNanos.isEmpty();
    }

    void clear() {
        untilNanos.clear();
    }

    /** Takes out those whose time is over. */
    List<NodeId> takeOverdue(long nowNanos) {
        List<NodeId> overdue = new ArrayList<>();
        Iterator<Map.Entry<NodeId, Long>> all = untilNanos.entrySet().iterator();
        while (nextOverdueNanos() <= nowNanos) {
            overdue.add(all.next().getKey());
            all.remove();
        }
        return overdue;
    }

    /** When {@link #takeOverdue} has something to take, or {@link TreeProtocol#NEVER}. */
    long nextOverdueNanos() {
        return untilNanos.isEmpty()
                ? TreeProtocol.NEVER
                : untilNanos.values().iterator().next();
    }
}
