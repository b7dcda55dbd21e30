package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Members as the group's root knows them, for tests of plans. */
final class Rosters {
    static final StripePlan.Version VERSION = new StripePlan.Version(1, Fixtures.node("n000"));

    private Rosters() {}

    static NodeId node(int index) {
        return Fixtures.node("n%03d".formatted(index));
    }

    /** A binary tree of members; those from {@code leaves} on take no children. */
    static NavigableMap<NodeId, RosterMember> roster(int members, int leaves) {
        NavigableMap<NodeId, RosterMember> roster = new TreeMap<>();
        for (int i = 0; i < members; i++) {
            NodeId id = node(i);
            Member member = new Member(id, new Rank(0, 1, id), i < leaves ? 4 : 0, id.name() + ":7001");
            Optional<NodeId> parent = i == 0 ? Optional.empty() : Optional.of(node((i - 1) / 2));
            roster.put(id, new RosterMember(member, parent));
        }
        return roster;
    }

    static void told(NavigableMap<NodeId, RosterMember> roster, int member, AccessRate rate) {
        roster.computeIfPresent(node(member), (id, m) -> m.withAccess(rate));
    }

    /** A roster of which the last can receive and send as much as that, the others 80 and at least 50 to 100. */
    static NavigableMap<NodeId, RosterMember> rosterWithWeak(int members, int weak, AccessRate ofTheWeak) {
        NavigableMap<NodeId, RosterMember> roster = roster(members, Integer.MAX_VALUE);
        for (int i = 0; i < members; i++) {
            told(roster, i, i >= members - weak ? ofTheWeak : new AccessRate(80, 50 + 7 * i % 50, i % 2 == 0));
        }
        return roster;
    }
}
