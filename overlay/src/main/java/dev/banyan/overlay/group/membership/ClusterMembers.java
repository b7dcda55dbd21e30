package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot;
import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot.DowningStatus;
import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot.Observation;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The cluster's members, derived from its events. Pekko's own snapshot lags behind the events, so a subscriber that reads
 * the snapshot on an event may see the previous state.
 */
final class ClusterMembers {
    private final TreeMap<UniqueAddress, Member> members = new TreeMap<>();
    private final TreeSet<UniqueAddress> unreachable = new TreeSet<>();
    private List<Observation> unreachableObservations = List.of();
    private Set<String> seenBy = Set.of();
    private Optional<Address> leader = Optional.empty();

    /** Applies an event. All events since the subscription began must be passed, in order. */
    void onEvent(ClusterEvent.ClusterDomainEvent event) {
        if (event instanceof ClusterEvent.MemberRemoved removed) {
            members.remove(removed.member().uniqueAddress());
            unreachable.remove(removed.member().uniqueAddress());
        } else if (event instanceof ClusterEvent.MemberEvent changed) {
            members.put(changed.member().uniqueAddress(), changed.member());
        } else if (event instanceof ClusterEvent.UnreachableMember lost) {
            unreachable.add(lost.member().uniqueAddress());
        } else if (event instanceof ClusterEvent.ReachableMember found) {
            unreachable.remove(found.member().uniqueAddress());
        } else if (event instanceof ClusterEvent.LeaderChanged changed) {
            leader = Optional.ofNullable(changed.getLeader());
        } else if (event instanceof ClusterEvent.ReachabilityChanged changed) {
            unreachableObservations = CollectionConverters.asJava(
                            changed.reachability().records())
                    .stream()
                    .filter(record -> !record.status().equals(Reachability.Reachable$.MODULE$))
                    .map(record -> new Observation(
                            hostPort(record.observer().address()),
                            hostPort(record.subject().address())))
                    .toList();
        } else if (event instanceof ClusterEvent.SeenChanged changed) {
            seenBy = CollectionConverters.asJava(changed.seenBy()).stream()
                    .map(ClusterMembers::hostPort)
                    .collect(Collectors.toUnmodifiableSet());
        }
    }

    /** Returns a snapshot of which members cannot reach which others; empty if all members reach each other. */
    Optional<ReachabilitySnapshot> reachability(Address self) {
        if (unreachableObservations.isEmpty()) {
            return Optional.empty();
        }
        Map<String, DowningStatus> downingStatuses = new TreeMap<>();
        members.values().forEach(member -> downingStatuses.put(hostPort(member.address()), downingStatusOf(member)));
        return Optional.of(new ReachabilitySnapshot(
                hostPort(self),
                leader.filter(self::equals).isPresent(),
                downingStatuses,
                unreachableObservations,
                seenBy));
    }

    private static DowningStatus downingStatusOf(Member member) {
        MemberStatus status = member.status();
        if (status.equals(MemberStatus.joining())) {
            return DowningStatus.JOINING;
        }
        if (isLeaving(member)) {
            return DowningStatus.LEAVING;
        }
        return status.equals(MemberStatus.down()) || status.equals(MemberStatus.removed())
                ? DowningStatus.DOWN
                : DowningStatus.ACTIVE;
    }

    /** Whether the member is in one of the two stages of a graceful leave. */
    static boolean isLeaving(Member member) {
        return member.status().equals(MemberStatus.leaving()) || member.status().equals(MemberStatus.exiting());
    }

    /** Returns {@code host:port}, the form in which addresses appear outside Pekko. */
    static String hostPort(Address address) {
        return address.getHost().get() + ":" + address.getPort().get();
    }

    Optional<Address> leader() {
        return leader;
    }

    /** Sorted by address. */
    Collection<Member> all() {
        return Collections.unmodifiableCollection(members.values());
    }

    Optional<Member> at(UniqueAddress address) {
        return Optional.ofNullable(members.get(address));
    }

    boolean isReachable(Member member) {
        return !unreachable.contains(member.uniqueAddress());
    }
}
