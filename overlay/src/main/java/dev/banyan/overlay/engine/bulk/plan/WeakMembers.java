package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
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

/**
 * Identifies the <em>weak</em> members, whose reported rates are far below those of the others. As relays, they would
 * slow down all their descendants.
 */
final class WeakMembers {
    /**
     * A member is weak if its downlink rate, or the rate of its saturated uplink, is below this fraction of the typical
     * rate in its site. The uplink rate is ignored if the member sent to only one peer and that peer's downlink may
     * have been the bottleneck.
     */
    private static final double WEAK_FRACTION = 0.5;

    private static final double TYPICAL_DOWNLINK_QUANTILE = 0.5;
    /** Higher than the median, because most members have not saturated their uplinks, and so report too low a rate. */
    private static final double TYPICAL_UPLINK_QUANTILE = 0.75;
    /**
     * Hysteresis: a weak member must exceed the threshold by this factor to recover, so that borderline rates do not
     * change the set of weak members in every plan.
     */
    private static final double RECOVERY_FACTOR = 1.5;

    /** A downlink has spare capacity if it is this many times as fast as a rate. */
    private static final double SPARE_FACTOR = 1.5;

    private final NodeId source;
    private NavigableSet<NodeId> lastWeak = new TreeSet<>();

    /** Creates an instance for one transfer. Its source never counts as weak, because it cannot be replaced. */
    WeakMembers(NodeId source) {
        this.source = source;
    }

    /** Returns the weak members for a new plan, and remembers them for the hysteresis and for {@link #haveChanged}. */
    Set<NodeId> update(SortedMap<NodeId, RosterMember> roster) {
        lastWeak = find(roster);
        return Collections.unmodifiableSet(lastWeak);
    }

    /** Whether the weak members differ from those of the latest plan, ignoring members that have left. */
    boolean haveChanged(SortedMap<NodeId, RosterMember> roster) {
        NavigableSet<NodeId> stillPresent = new TreeSet<>(lastWeak);
        stillPresent.retainAll(roster.keySet());
        return !find(roster).equals(stillPresent);
    }

    /**
     * Returns the weak members, comparing members only within their site. Otherwise all members behind a slow link
     * between sites would be weak, although one of them must relay.
     */
    private NavigableSet<NodeId> find(SortedMap<NodeId, RosterMember> roster) {
        if (roster.values().stream()
                .noneMatch(
                        member -> member.access().down() > 0 || member.access().upFull())) {
            return new TreeSet<>();
        }
        Map<Site, SortedMap<NodeId, RosterMember>> sites = new LinkedHashMap<>();
        roster.forEach((node, member) ->
                sites.computeIfAbsent(member.site(), _ -> new TreeMap<>()).put(node, member));
        NavigableSet<NodeId> weak = new TreeSet<>();
        sites.values().forEach(members -> weak.addAll(findInSite(members)));
        return weak;
    }

    private NavigableSet<NodeId> findInSite(SortedMap<NodeId, RosterMember> roster) {
        NavigableSet<NodeId> weak = findSlowReceivers(roster);
        Set<NodeId> slowReceivers = new TreeSet<>(weak);
        double threshold = WEAK_FRACTION * KnownRates.of(roster, AccessRate::up).quantile(TYPICAL_UPLINK_QUANTILE);
        roster.forEach((node, member) -> {
            AccessRate access = member.access();
            boolean sendsSlowly = access.upFull() && access.up() < hysteresisFactor(node) * threshold;
            boolean isUplinkBottleneck = access.onlyTo()
                    .map(peer -> !slowReceivers.contains(peer) && canReceiveMore(roster.get(peer), access.up()))
                    .orElse(true);
            if (sendsSlowly && isUplinkBottleneck && !node.equals(source)) {
                weak.add(node);
            }
        });
        return weak;
    }

    private NavigableSet<NodeId> findSlowReceivers(SortedMap<NodeId, RosterMember> roster) {
        double threshold =
                WEAK_FRACTION * KnownRates.of(roster, AccessRate::down).quantile(TYPICAL_DOWNLINK_QUANTILE);
        NavigableSet<NodeId> slowReceivers = new TreeSet<>();
        roster.forEach((node, member) -> {
            long rate = member.access().down();
            if (rate > 0 && rate < hysteresisFactor(node) * threshold && !node.equals(source)) {
                slowReceivers.add(node);
            }
        });
        return slowReceivers;
    }

    private double hysteresisFactor(NodeId node) {
        return lastWeak.contains(node) ? RECOVERY_FACTOR : 1;
    }

    /**
     * Whether the member has reported a downlink rate above {@link #SPARE_FACTOR} times {@code rate}. If not, a peer
     * that sent only to this member at {@code rate} may have been limited by the member's downlink rather than by its
     * own uplink.
     */
    private static boolean canReceiveMore(@Nullable RosterMember member, long rate) {
        return member != null && member.access().down() > SPARE_FACTOR * rate;
    }
}
