package dev.banyan.overlay.bulk.plan;

import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Who can receive or send much less than others, as far as that is known: it would hold up all that it passes on. */
final class WeakMembers {
    /** Who can receive or send less than that part of what is usual is nobody's parent. */
    private static final double WEAK_SHARE = 0.5;

    private static final double RECEIVED_QUANTILE = 0.5;
    /** Most members were not asked to send as much as they can. */
    private static final double SENT_QUANTILE = 0.75;
    /** And is one again beyond so many times that: rates near the border must not change plan after plan. */
    private static final double STRONG_AGAIN = 1.5;

    private final NodeId source;
    private NavigableSet<NodeId> chosen = new TreeSet<>();

    /** @param source never counts as weak: there is no other */
    WeakMembers(NodeId source) {
        this.source = source;
    }

    /** Finds them for a plan. */
    Set<NodeId> choose(SortedMap<NodeId, RosterMember> roster) {
        chosen = find(roster);
        return Collections.unmodifiableSet(chosen);
    }

    /** Whether they are others now than those chosen for the latest plan, of whom some may have gone. */
    boolean areOthers(SortedMap<NodeId, RosterMember> roster) {
        NavigableSet<NodeId> left = new TreeSet<>(chosen);
        left.retainAll(roster.keySet());
        return !find(roster).equals(left);
    }

    /** Members are compared within their site: all of them are slow behind a slow link between sites, and one of them must relay. */
    private NavigableSet<NodeId> find(SortedMap<NodeId, RosterMember> roster) {
        if (roster.values().stream()
                .noneMatch(
                        member -> member.access().down() > 0 || member.access().upFull())) {
            return new TreeSet<>();
        }
        Map<Site, SortedMap<NodeId, RosterMember>> sites = new LinkedHashMap<>();
        roster.forEach((node, member) ->
                sites.computeIfAbsent(member.site(), absent -> new TreeMap<>()).put(node, member));
        NavigableSet<NodeId> weak = new TreeSet<>();
        sites.values().forEach(members -> weak.addAll(findInSite(members)));
        return weak;
    }

    private NavigableSet<NodeId> findInSite(SortedMap<NodeId, RosterMember> roster) {
        NavigableSet<NodeId> weak = receivingLittle(roster);
        Set<NodeId> receivingLittle = new TreeSet<>(weak);
        double least = WEAK_SHARE * KnownRates.of(roster, AccessRate::up).quantile(SENT_QUANTILE);
        roster.forEach((node, m) -> {
            AccessRate access = m.access();
            boolean sendsLittle = access.upFull() && access.up() < slack(node) * least;
            boolean itself = access.onlyTo()
                    .map(peer -> !receivingLittle.contains(peer) && canReceiveMore(roster.get(peer), access.up()))
                    .orElse(true);
            if (sendsLittle && itself && !node.equals(source)) {
                weak.add(node);
            }
        });
        return weak;
    }

    private NavigableSet<NodeId> receivingLittle(SortedMap<NodeId, RosterMember> roster) {
        double least = WEAK_SHARE * KnownRates.of(roster, AccessRate::down).quantile(RECEIVED_QUANTILE);
        NavigableSet<NodeId> little = new TreeSet<>();
        roster.forEach((node, m) -> {
            long rate = m.access().down();
            if (rate > 0 && rate < slack(node) * least && !node.equals(source)) {
                little.add(node);
            }
        });
        return little;
    }

    private double slack(NodeId node) {
        return chosen.contains(node) ? STRONG_AGAIN : 1;
    }

    /** What a single one received may be all that it can, unless others have sent it more. */
    private static boolean canReceiveMore(@Nullable RosterMember member, long rate) {
        return member != null && member.access().down() > STRONG_AGAIN * rate;
    }
}
