package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Acknowledges the final results of leaving members, for one transfer. Such a member sends LEFT with its last result and waits for the
 * echo, because the root's report of its departure could otherwise reach the source first. The source echoes it, and each node on the path
 * forwards the echo to the neighbour that it came from. One entry for each name, so bounded by the number of results.
 */
final class LeaveAcknowledgements {
    /**
     * @param toldBy who waits for the answer: neighbours, and the member itself where this is its node. While the tree changes a farewell may
     *     come back to a node that has sent it on.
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

    /** The source has the member's result. */
    void arrived(NodeId member) {
        arrived.put(member.name(), member);
    }

    /** The neighbour is none any more: whoever waits behind it says its farewell elsewhere. */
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
     * Takes out those that can be answered; there may be more until the result is empty.
     *
     * @param all whether no farewell has farther to go than to this node
     * @param atMost to each neighbour
     * @return what to say back to whom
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

    /** What a member that leaves says of itself. */
    static ResultEntry of(NodeId member) {
        return new ResultEntry(member, 0, new MemberState.Left());
    }
}
