package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The tree root's list of members that have lost their path to the root, but are not known to have stopped. A member
 * that does not reattach before its timeout counts as gone. The list also holds recipients that are not in the roster (the
 * root's member list), for example because they were disconnected when the previous root failed.
 *
 * <p>Most disconnected members reattach within seconds and keep receiving files meanwhile. They therefore stay in the
 * roster and in each transfer's plan. Removing them and adding them again would cause two new plans, and each plan
 * replaces connections between the other members.
 */
final class DisconnectedMembers {
    private final long timeoutNanos;
    /** The deadline of each disconnected member, in the order of disconnection. */
    private final LinkedHashMap<NodeId, Long> deadlineNanos = new LinkedHashMap<>();

    /**
     * The unreported members: recipients that are not in the roster, and from which a source has had no report. They
     * share one deadline, which is recomputed whenever a member is added.
     */
    private final TreeSet<NodeId> unreported = new TreeSet<>();

    private long unreportedDeadlineNanos;
    private long rosterGrewNanos;

    DisconnectedMembers(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Records that this node has become the root or that members have joined the roster. Other members may then still
     * be reattaching, so the timeout of unreported members that are added later runs from this time.
     */
    void rosterGrew(long nowNanos) {
        rosterGrewNanos = nowNanos;
    }

    void addDisconnected(NodeId member, long nowNanos) {
        remove(member);
        deadlineNanos.put(member, nowNanos + timeoutNanos);
    }

    /**
     * Adds a member that is not in the roster, and from which a transfer's source has had no report for {@code lost-patience}. The
     * member's timeout counts from the last call of {@link #rosterGrew}, so it may expire immediately.
     */
    void addUnreported(NodeId member, long nowNanos) {
        if (!deadlineNanos.containsKey(member) && unreported.add(member)) {
            unreportedDeadlineNanos = Math.max(nowNanos, rosterGrewNanos + timeoutNanos);
        }
    }

    /** Removes a member that has reattached or is known to have departed. */
    void remove(NodeId member) {
        unreported.remove(member);
        deadlineNanos.remove(member);
    }

    /** Whether the member is disconnected. Unreported members do not count. */
    boolean isDisconnected(NodeId member) {
        return deadlineNanos.containsKey(member);
    }

    boolean isEmpty() {
        return deadlineNanos.isEmpty() && unreported.isEmpty();
    }

    /** Counts the disconnected members that are in the given roster. Unreported members do not count. */
    int countAmong(Set<NodeId> roster) {
        return (int) deadlineNanos.keySet().stream().filter(roster::contains).count();
    }

    void clear() {
        deadlineNanos.clear();
        unreported.clear();
    }

    /** Removes and returns the members whose timeout has expired. */
    List<NodeId> takeOverdue(long nowNanos) {
        List<NodeId> overdue = new ArrayList<>();
        if (unreportedDeadlineNanos <= nowNanos) {
            overdue.addAll(unreported);
            unreported.clear();
        }
        Iterator<Map.Entry<NodeId, Long>> all = deadlineNanos.entrySet().iterator();
        while (nextOverdueNanos() <= nowNanos) {
            overdue.add(all.next().getKey());
            all.remove();
        }
        return overdue;
    }

    long nextOverdueNanos() {
        long next = deadlineNanos.isEmpty()
                ? TreeProtocol.NEVER
                : deadlineNanos.values().iterator().next();
        return unreported.isEmpty() ? next : Math.min(next, unreportedDeadlineNanos);
    }
}
