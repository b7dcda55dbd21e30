package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Finds the core nodes of a group by asking cluster members, until Pekko's receptionist lists another node of the
 * group. Not thread-safe.
 *
 * <p>A node that has not joined the group does not answer, and one that is joining knows only itself. The search therefore merges all
 * answers, and keeps asking the nodes that are older than every known member. Otherwise, nodes that join at the same time could find only
 * each other and form a second tree.
 */
public final class MemberSearch {
    /** Each question can open a connection, which costs both nodes several milliseconds. */
    static final int QUESTIONS_PER_ROUND = 3;

    static final int ROUNDS_MAX = 10;

    /** More than the number of members that all answers to one search can name. */
    static final int NAMED_IN_ANSWERS_MAX = 1024;

    private final NodeId self;
    private final TreeSet<NodeId> namedInAnswers = new TreeSet<>();
    private List<NodeId> listed = List.of();
    private boolean listingHasNamedOthers;
    private int round = 1;
    private int questionCount;
    private int nextIndex;

    public MemberSearch(NodeId self) {
        this.self = self;
    }

    /** Counts a question to this address and returns true, unless the round is full or another member is known. */
    public boolean tryReserveQuestion(String address) {
        if (listingHasNamedOthers
                || !namedInAnswers.isEmpty()
                || questionCount >= QUESTIONS_PER_ROUND
                || address.equals(self.address())) {
            return false;
        }
        questionCount++;
        return true;
    }

    /**
     * Starts the next round and returns the addresses to ask.
     *
     * @param cluster the control addresses of all cluster members, oldest first
     */
    public List<String> nextRound(List<String> cluster) {
        if (isFinished()) {
            return List.of();
        }
        round++;
        List<String> known = members().stream().map(NodeId::address).toList();
        List<String> candidates = cluster.stream()
                .takeWhile(address -> namedInAnswers.isEmpty() || !known.contains(address))
                .filter(address -> !address.equals(self.address()))
                .toList();
        int from = nextIndex < candidates.size() ? nextIndex : 0;
        questionCount = Math.min(QUESTIONS_PER_ROUND, candidates.size() - from);
        nextIndex = from + questionCount;
        return candidates.subList(from, nextIndex);
    }

    /** Returns whether no further round is needed. Late answers are still accepted. */
    public boolean isFinished() {
        return listingHasNamedOthers || round >= ROUNDS_MAX;
    }

    /** Adds the members that another node has named. */
    public void answerReceived(List<NodeId> members) {
        for (NodeId member : members) {
            if (!listingHasNamedOthers && !member.equals(self) && namedInAnswers.size() < NAMED_IN_ANSWERS_MAX) {
                namedInAnswers.add(member);
            }
        }
    }

    /**
     * Forgets an unreachable or removed node. If it was the only other member, no listing would supersede the answers
     * that name it, so it would stay known forever.
     */
    public void memberLost(String address) {
        namedInAnswers.removeIf(member -> member.address().equals(address));
    }

    /** Applies the receptionist's listing. Once a listing has named another node, listings supersede all answers. */
    public void listingReceived(List<NodeId> members) {
        listed = members.stream().filter(member -> !member.equals(self)).toList();
        if (!listed.isEmpty()) {
            listingHasNamedOthers = true;
            namedInAnswers.clear();
        }
    }

    /** Returns the known members of the group, including this node, in no particular order. */
    public List<NodeId> members() {
        List<NodeId> members = new ArrayList<>(listingHasNamedOthers ? listed : namedInAnswers);
        members.add(self);
        return members;
    }
}
