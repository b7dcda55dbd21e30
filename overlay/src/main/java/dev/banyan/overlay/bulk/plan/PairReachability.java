package dev.banyan.overlay.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Which members can connect to which, as far as the root knows. A child can always dial its parent in the group's tree. A member behind NAT can be
 * dialled only from its own site. Any other dial is presumed to work unless it has failed, or several of the same member have. Immutable.
 */
public final class PairReachability {
    /** A member could not open a connection to a peer. */
    public record FailedDial(NodeId from, NodeId to) {}

    /** The most failures that are kept of one member. One that has so many dials only its parent. */
    public static final int FAILURES_PER_MEMBER_MAX = 4;

    /** After this many failures with different peers, the member that they have in common is presumed to be the cause. */
    private static final int FAILURES_TO_GENERALISE = 2;

    /** The roster may have a cycle for a moment. */
    private static final int DEPTH_MAX = 128;

    /** The members that are presumed not to accept, and not to make, connections of one kind. */
    private static final class Scope {
        final Set<NodeId> closed;
        final Set<NodeId> restricted;

        Scope(List<FailedDial> failures) {
            closed = recurring(failures.stream().map(FailedDial::to), FAILURES_TO_GENERALISE);
            restricted = recurring(
                    failures.stream()
                            .filter(dial -> !closed.contains(dial.to()))
                            .map(FailedDial::from),
                    FAILURES_TO_GENERALISE);
            restricted.addAll(recurring(failures.stream().map(FailedDial::from), FAILURES_PER_MEMBER_MAX));
        }

        private static Set<NodeId> recurring(Stream<NodeId> members, int times) {
            Map<NodeId, Integer> counts = new TreeMap<>();
            members.forEach(member -> counts.merge(member, 1, Integer::sum));
            counts.values().removeIf(count -> count < times);
            return new TreeSet<>(counts.keySet());
        }
    }

    private final Map<NodeId, RosterMember> roster;
    private final Set<FailedDial> failures;
    private final Set<NodeId> involved = new TreeSet<>();
    private final Scope insideSites;
    private final Scope betweenSites;

    /**
     * @param roster all members of the group; never changes
     * @param failures between members of the roster
     */
    public PairReachability(Map<NodeId, RosterMember> roster, List<FailedDial> failures) {
        this.roster = roster;
        this.failures = new LinkedHashSet<>(failures);
        failures.forEach(dial -> involved.addAll(List.of(dial.from(), dial.to())));
        this.insideSites = new Scope(failures.stream()
                .filter(dial -> !crossesSites(dial.from(), dial.to()))
                .toList());
        this.betweenSites = new Scope(failures);
    }

    /** Whether the member is behind NAT, or at either end of a failed dial. */
    boolean restricts(NodeId node) {
        return hasFailed(node)
                || member(node).filter(known -> known.member().isBehindNat()).isPresent();
    }

    /** Whether the member is at either end of a failed dial. */
    boolean hasFailed(NodeId node) {
        return involved.contains(node);
    }

    /** Empty if it is not in the group. */
    Optional<RosterMember> member(NodeId node) {
        return Optional.ofNullable(roster.get(node));
    }

    /** Whether the first member is presumed to be able to connect to the second. False if either is not in the group. */
    boolean canDial(NodeId from, NodeId to) {
        RosterMember dialler = roster.get(from);
        RosterMember target = roster.get(to);
        if (dialler == null || target == null || !to.isDialable()) {
            return false;
        }
        if (dialler.parent().equals(Optional.of(to))) {
            return true;
        }
        Scope scope = crossesSites(from, to) ? betweenSites : insideSites;
        return !isHiddenByNat(dialler, target)
                && !failures.contains(new FailedDial(from, to))
                && !scope.closed.contains(to)
                && !scope.restricted.contains(from);
    }

    /** Whether the target is behind NAT in another site than the dialler. */
    public static boolean isHiddenByNat(RosterMember dialler, RosterMember target) {
        return target.member().isBehindNat() && !dialler.site().equals(target.site());
    }

    /** Whether a parent of a plan must dial its child, and can. Earlier releases do so only as a source that dials out. */
    boolean isReversed(NodeId parent, NodeId child) {
        return !canDial(child, parent)
                && canDial(parent, child)
                && (!parent.isDialable()
                        || member(parent)
                                .flatMap(known -> known.member().connectivity())
                                .isPresent());
    }

    /** Whether the parent can send to the child, whichever of them dials. */
    boolean connects(NodeId parent, NodeId child) {
        return canDial(child, parent) || isReversed(parent, child);
    }

    boolean crossesSites(NodeId one, NodeId other) {
        return !siteOf(one).equals(siteOf(other));
    }

    private Site siteOf(NodeId node) {
        return member(node).map(RosterMember::site).orElse(Site.NONE);
    }

    /** Returns the members on the tree's path, without the first and with the last. Where the tree is being repaired, the path skips to the root. */
    List<NodeId> path(NodeId from, NodeId to) {
        List<NodeId> up = ancestors(from);
        List<NodeId> down = ancestors(to);
        while (up.size() > 1 && down.size() > 1 && up.get(up.size() - 2).equals(down.get(down.size() - 2))) {
            up.remove(up.size() - 1);
            down.remove(down.size() - 1);
        }
        Collections.reverse(down);
        Set<NodeId> path = new LinkedHashSet<>(up);
        path.addAll(down);
        path.remove(from);
        List<NodeId> members = new ArrayList<>(path);
        return members.subList(0, members.indexOf(to) + 1);
    }

    /** From the member itself up to the root. */
    private List<NodeId> ancestors(NodeId node) {
        List<NodeId> line = new ArrayList<>();
        RosterMember at = roster.get(node);
        while (at != null && line.size() < DEPTH_MAX && !line.contains(at.id())) {
            line.add(at.id());
            if (at.parent().isEmpty()) {
                return line;
            }
            at = roster.get(at.parent().get());
        }
        roster.values().stream()
                .filter(member -> member.parent().isEmpty())
                .limit(1)
                .forEach(root -> line.add(root.id()));
        return line;
    }

    /**
     * Returns the sites that cannot reach all others, such as branches that reach only the head office. Both ends of a failed dial count, unless the
     * tree connects their sites: one of them is then the hub.
     */
    Set<Site> spokes() {
        Set<Site> spokes = new TreeSet<>();
        if (failures.isEmpty()) {
            return spokes;
        }
        Set<List<Site>> connected = new LinkedHashSet<>();
        roster.values()
                .forEach(member -> member.parent().map(roster::get).ifPresent(parent -> {
                    connected.add(List.of(member.site(), parent.site()));
                    connected.add(List.of(parent.site(), member.site()));
                }));
        for (FailedDial dial : failures) {
            List<Site> ends = List.of(siteOf(dial.from()), siteOf(dial.to()));
            if (crossesSites(dial.from(), dial.to()) && !connected.contains(ends)) {
                spokes.addAll(ends);
            }
        }
        return spokes;
    }
}
