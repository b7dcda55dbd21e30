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
 * <p>Such a member sends a <em>LEFT entry</em> (a {@link ResultEntry} with the state {@link MemberState.Left}) along
 * with its final result to the <em>source</em>, the node that sends the file. The member stays until that entry is
 * echoed back to it as the acknowledgement. If the member left at once, the root of the tree could report the departure
 * to the source before the result arrived there.
 *
 * <p>The source sends the echo, and each node on the path forwards it to the neighbour from which the entry came. At
 * most one entry is kept per member name, so the number of members with a result bounds the number of entries.
 */
final class LeaveAcknowledgements {
    /**
     * A member's LEFT entry that awaits its acknowledgement.
     *
     * @param toldBy the nodes that wait for the acknowledgement: neighbours, and this node if it is the leaving member.
     *     There can be several, because an entry may arrive again from another neighbour while the tree changes.
     */
    private record Farewell(NodeId member, TreeSet<NodeId> toldBy) {}

    private final TreeMap<String, Farewell> unanswered = new TreeMap<>();
    private final TreeMap<String, NodeId> arrived = new TreeMap<>();

    void said(NodeId member, NodeId toldBy) {
        Farewell known = unanswered.get(member.name());
        if (known == null || !known.member().equals(member)) {
            known = new Farewell(member, new TreeSet<>());
            unanswered.put(member.name(), known);
        }
        known.toldBy().add(toldBy);
    }

    /** Records that the source has acknowledged the member's result. */
    void arrived(NodeId member) {
        arrived.put(member.name(), member);
    }

    /** Stops acknowledging to a lost neighbour. Leaving members behind it resend their entries on their new path. */
    void lose(NodeId neighbour) {
        unanswered.values().removeIf(farewell -> {
            farewell.toldBy().remove(neighbour);
            return farewell.toldBy().isEmpty();
        });
    }

    boolean isUnanswered(NodeId member) {
        Farewell farewell = unanswered.get(member.name());
        return farewell != null && farewell.member().equals(member);
    }

    /**
     * Removes and returns the acknowledgements that can be sent. Call repeatedly until the result is empty.
     *
     * @param all whether this node acknowledges all entries itself, because it is the source or the source is gone
     * @param atMost the maximum number of entries for each neighbour
     * @return the entries to echo, by waiting node
     */
    SortedMap<NodeId, List<ResultEntry>> takeAnswers(boolean all, int atMost) {
        SortedMap<NodeId, List<ResultEntry>> answers = new TreeMap<>();
        unanswered.values().removeIf(farewell -> {
            NodeId member = farewell.member();
            if (!all && !member.equals(arrived.get(member.name()))) {
                return false;
            }
            farewell.toldBy().removeIf(waiting -> {
                List<ResultEntry> toOne = answers.computeIfAbsent(waiting, to -> new ArrayList<>());
                return toOne.size() < atMost && toOne.add(of(member));
            });
            return farewell.toldBy().isEmpty();
        });
        return answers;
    }

    /** Returns the LEFT entry of a member. */
    static ResultEntry of(NodeId member) {
        return new ResultEntry(member, 0, new MemberState.Left());
    }
}
