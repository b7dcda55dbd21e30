package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Acknowledges, for one file transfer, the final results of members that are leaving the group.
 *
 * <p>Such a member sends the source a <em>LEFT entry</em> (a {@link ResultEntry} with the state
 * {@link MemberState.Left}) along with its final result. The member stays in the group until that entry is echoed back
 * to it as the acknowledgement. If the member left at once, the root of the tree could report the departure to the
 * source before the result arrived there.
 *
 * <p>The source sends the echo, and each node on the path forwards it to the neighbour from which the entry came. At
 * most one entry is kept per member name, so the number of members with a result bounds the number of entries.
 */
final class LeaveAcknowledgements {
    /**
     * A member's LEFT entry that awaits its acknowledgement.
     *
     * @param waiters the nodes that wait for the acknowledgement: neighbours, and this node if it is the leaving
     *     member. There can be several, because an entry may arrive again from another neighbour while the tree
     *     changes.
     */
    private record PendingLeave(NodeId member, TreeSet<NodeId> waiters) {}

    private final TreeMap<String, PendingLeave> pending = new TreeMap<>();
    private final TreeMap<String, NodeId> acknowledgedBySource = new TreeMap<>();

    void addWaiter(NodeId member, NodeId waiter) {
        PendingLeave known = pending.get(member.name());
        if (known == null || !known.member().equals(member)) {
            known = new PendingLeave(member, new TreeSet<>());
            pending.put(member.name(), known);
        }
        known.waiters().add(waiter);
    }

    /** Records that the source has acknowledged the member's result. */
    void recordSourceAcknowledgement(NodeId member) {
        acknowledgedBySource.put(member.name(), member);
    }

    /** Stops acknowledging to a lost neighbour. Leaving members behind it resend their entries on their new path. */
    void neighbourLost(NodeId neighbour) {
        pending.values().removeIf(leave -> {
            leave.waiters().remove(neighbour);
            return leave.waiters().isEmpty();
        });
    }

    boolean awaitsAcknowledgement(NodeId member) {
        PendingLeave leave = pending.get(member.name());
        return leave != null && leave.member().equals(member);
    }

    /**
     * Removes and returns a batch of the acknowledgements that can be sent. Call repeatedly until the result is empty.
     *
     * @param acknowledgesAll whether this node acknowledges all entries itself, because it is the source or the source is gone
     * @param entriesMax the maximum number of entries for each neighbour
     * @return the entries to echo, by waiting node
     */
    SortedMap<NodeId, List<ResultEntry>> takeAcknowledgements(boolean acknowledgesAll, int entriesMax) {
        SortedMap<NodeId, List<ResultEntry>> entriesByWaiter = new TreeMap<>();
        pending.values().removeIf(leave -> {
            NodeId member = leave.member();
            if (!acknowledgesAll && !member.equals(acknowledgedBySource.get(member.name()))) {
                return false;
            }
            leave.waiters().removeIf(waiting -> {
                List<ResultEntry> entries = entriesByWaiter.computeIfAbsent(waiting, _ -> new ArrayList<>());
                return entries.size() < entriesMax && entries.add(leftEntryOf(member));
            });
            return leave.waiters().isEmpty();
        });
        return entriesByWaiter;
    }

    static ResultEntry leftEntryOf(NodeId member) {
        return new ResultEntry(member, 0, new MemberState.Left());
    }
}
