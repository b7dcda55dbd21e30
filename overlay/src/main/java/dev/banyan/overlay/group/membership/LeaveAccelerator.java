package dev.banyan.overlay.group.membership;

import java.util.HashSet;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Makes a graceful leave take a few round trips instead of several seconds. Pekko lets a member go when all others have seen that it is
 * leaving, but gossips and runs the leader's actions only once a second. This class triggers those same steps as soon as they can succeed.
 * It decides nothing and adds no message type, so other nodes need not run it, but a leave stays slow if the leader
 * does not.
 *
 * <p>Confined to the {@link Membership} actor.
 */
final class LeaveAccelerator {
    /** In a larger cluster, connecting to every member would cost more than waiting for the periodic gossip. */
    private static final int MEMBERS_MAX = 32;

    private final Cluster cluster;
    private final ClusterMembers members;
    /** The members to which this node has sent the current version of the gossip. */
    private final Set<Address> informed = new HashSet<>();

    private Set<Address> seenBy = Set.of();
    private boolean converged;

    LeaveAccelerator(Cluster cluster, ClusterMembers members) {
        this.cluster = cluster;
        this.members = members;
    }

    /** Call after {@link ClusterMembers#onEvent}. */
    void onEvent(ClusterEvent.ClusterDomainEvent event) {
        if (event instanceof ClusterEvent.SeenChanged changed) {
            Set<Address> newSeenBy = CollectionConverters.asJava(changed.seenBy());
            if (!newSeenBy.containsAll(seenBy)) {
                // The seen set shrinks only when the gossip has a new version.
                informed.clear();
            }
            seenBy = newSeenBy;
            converged = changed.convergence();
        } else if (event instanceof ClusterEvent.MemberEvent) {
            informed.clear();
        } else if (!(event instanceof ClusterEvent.LeaderChanged)) {
            return;
        }
        if (members.all().size() <= MEMBERS_MAX) {
            gossipOwnLeave();
            triggerLeaderActions();
        }
    }

    /** A peer has shut down, so it can be removed. {@link #onEvent} is not called for the peer's exit confirmation. */
    void peerStopped() {
        triggerLeaderActions();
    }

    private void gossipOwnLeave() {
        if (members.at(cluster.selfUniqueAddress())
                .filter(self -> self.status().equals(MemberStatus.leaving()))
                .isEmpty()) {
            return;
        }
        if (converged) {
            members.leader().ifPresent(this::gossipTo);
            return;
        }
        for (Member member : members.all()) {
            if (members.isReachable(member) && !seenBy.contains(member.address()) && informed.add(member.address())) {
                gossipTo(member.address());
            }
        }
    }

    private void triggerLeaderActions() {
        if (converged
                && members.leader().filter(cluster.selfAddress()::equals).isPresent()
                && members.all().stream().anyMatch(ClusterMembers::isLeaving)) {
            tellClusterCore(InternalClusterAction.LeaderActionsTick$.MODULE$);
        }
    }

    private void gossipTo(Address member) {
        if (!member.equals(cluster.selfAddress())) {
            tellClusterCore(new InternalClusterAction.SendGossipTo(member));
        }
    }

    private void tellClusterCore(Object action) {
        cluster.clusterCore().tell(action, null);
    }
}
