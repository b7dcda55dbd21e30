package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.bulk.plan.PairReachability;
import dev.banyan.overlay.engine.bulk.plan.PairReachability.FailedDial;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The tree root's record of the failed connection attempts (dials) that members have reported. Transfer plans avoid these connections. */
final class FailedDials {
    /** How long a failed dial between two sites is remembered. The next transfer then tries the connection again. */
    static final Duration RETENTION = Duration.ofHours(1);

    /**
     * How long a failed dial within one site is remembered. The time is shorter because the cause is more likely a
     * temporary outage than a firewall rule. If the member is {@link #isolated}, {@link #RETENTION} applies instead.
     */
    private static final Duration RETENTION_INSIDE_SITE = Duration.ofMinutes(10);

    /** The expiry time of each failure, by dialling member and then by peer, oldest first. */
    private final Map<NodeId, Map<NodeId, Long>> failures = new TreeMap<>();

    /**
     * The members that had reached no peer except their tree neighbours at their latest report, which was a failure.
     */
    private final Set<NodeId> isolated = new TreeSet<>();

    /**
     * Records the outcome of a dial from {@code member} to {@code peer}. Returns true for a new failure, and for a
     * success that removes a recorded failure. The report is ignored if the peer is behind NAT in another site, because
     * such a dial is already presumed to fail.
     */
    boolean recordOutcome(
            RosterMember member, RosterMember peer, boolean reachable, boolean isIsolated, long nowNanos) {
        if (PairReachability.isHiddenByNat(member, peer)) {
            return false;
        }
        Map<NodeId, Long> expiryByPeer =
                failures.computeIfAbsent(member.id(), _ -> new BoundedMap<>(PairReachability.FAILURES_PER_MEMBER_MAX));
        boolean wasKnown = expiryByPeer.remove(peer.id()) != null;
        if (!reachable) {
            boolean mayBeOutage = member.site().equals(peer.site()) && !isIsolated;
            expiryByPeer.put(peer.id(), nowNanos + (mayBeOutage ? RETENTION_INSIDE_SITE : RETENTION).toNanos());
        }
        if (isIsolated) {
            isolated.add(member.id());
        } else {
            isolated.remove(member.id());
        }
        return wasKnown == reachable;
    }

    void expire(long nowNanos) {
        failures.values().forEach(expiryByPeer -> expiryByPeer.values().removeIf(endsNanos -> endsNanos <= nowNanos));
    }

    /** Forgets the failed dials from and to members that were disconnected from the tree, because that outage explains them. */
    void forget(Set<NodeId> members) {
        retain(node -> !members.contains(node));
    }

    /** Returns which pairs of the given members can connect, and forgets the dials from and to all others. */
    PairReachability reachabilityAmong(Map<NodeId, RosterMember> roster) {
        retain(roster::containsKey);
        List<FailedDial> dials = new ArrayList<>();
        failures.forEach((member, expiryByPeer) ->
                expiryByPeer.keySet().forEach(peer -> dials.add(new FailedDial(member, peer))));
        return new PairReachability(roster, dials, isolated);
    }

    private void retain(Predicate<NodeId> members) {
        failures.values().forEach(expiryByPeer -> expiryByPeer.keySet().removeIf(members.negate()));
        failures.entrySet().removeIf(entry -> entry.getValue().isEmpty() || !members.test(entry.getKey()));
        isolated.retainAll(failures.keySet());
    }
}
