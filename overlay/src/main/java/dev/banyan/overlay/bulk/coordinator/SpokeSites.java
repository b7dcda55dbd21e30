package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.plan.RosterMember;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The root's record of the sites that cannot reach all others, such as branches that reach only the head office. Both ends of a failed dial between
 * sites count, because a hub reaches every site.
 */
final class SpokeSites {
    /** After this time, the next transfer tries the direct links again. */
    private static final long KEEP_NANOS = Duration.ofHours(1).toNanos();

    private record FailedDial(NodeId peer, long nanos) {}

    /** The latest of each member of the roster. */
    private final Map<NodeId, FailedDial> failures = new TreeMap<>();

    void reported(TransferMessage.Reachability report, long nowNanos) {
        if (report.reachable()) {
            failures.computeIfPresent(
                    report.member(), (member, dial) -> dial.peer().equals(report.peer()) ? null : dial);
        } else {
            failures.put(report.member(), new FailedDial(report.peer(), nowNanos));
        }
    }

    void expire(long nowNanos) {
        failures.values().removeIf(dial -> nowNanos - dial.nanos() >= KEEP_NANOS);
    }

    /** Returns the spokes. Forgets the dials of which one end has gone, since that explains the failure. */
    SortedSet<Site> among(Map<NodeId, RosterMember> roster) {
        SortedSet<Site> spokes = new TreeSet<>();
        failures.entrySet().removeIf(failure -> {
            RosterMember member = roster.get(failure.getKey());
            RosterMember peer = roster.get(failure.getValue().peer());
            if (member == null || peer == null) {
                return true;
            }
            spokes.add(member.site());
            spokes.add(peer.site());
            return false;
        });
        return spokes;
    }
}
