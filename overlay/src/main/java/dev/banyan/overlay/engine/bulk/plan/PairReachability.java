package dev.banyan.overlay.engine.bulk.plan;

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
 * The root's knowledge of which members can connect to which. A child can always dial its parent in the group's tree. A
 * member behind NAT can otherwise be dialled only from its own site, and one that only dials out not at all. Any other
 * dial is presumed to work, unless it has failed before or several dials from or to the same member have failed.
 * Immutable.
 */
public final class PairReachability {
    /** A member could not open a connection to a peer. */
    public record FailedDial(NodeId from, NodeId to) {}

    /**
     * The maximum number of failed dials that are recorded for one dialling member. A member that reaches this limit is
     * presumed able to dial only its parent in the group's tree.
     */
    public static final int FAILURES_PER_MEMBER_MAX = 4;

    /**
     * After this many failed dials to a member, it is presumed unable to accept connections. After this many from a member, not
     * counting dials to members that are presumed unable to accept, it is presumed unable to open connections.
     */
    private static final int FAILURES_TO_GENERALISE = 2;

    /** Bounds the walk up the tree, because the roster may briefly contain a cycle. */
    private static final int DEPTH_MAX = 128;

    /**
     * The members that are presumed unable to accept or to open connections, given a set of failed dials. One instance applies to
     * dials within a site, and is derived from the failures within sites. Another applies to dials between sites, and is derived
     * from all failures.
     */
    private static final class Presumptions {
        final Set<NodeId> cannotAccept;
        final Set<NodeId> cannotDial;

        Presumptions(List<FailedDial> failures, Set<NodeId> isolated) {
            cannotAccept = occurringAtLeast(failures.stream().map(FailedDial::to), FAILURES_TO_GENERALISE);
            cannotDial = occurringAtLeast(
                    failures.stream()
                            .filter(dial -> !cannotAccept.contains(dial.to()))
                            .map(FailedDial::from),
                    FAILURES_TO_GENERALISE);
            cannotDial.addAll(occurringAtLeast(failures.stream().map(FailedDial::from), FAILURES_PER_MEMBER_MAX));
            // Presume that a member with repeated failures and no links but its tree links can neither dial nor be
            // dialled. Otherwise each failed dial would be tried in the opposite direction, which would cost that
            // member a timeout in each of several transfers.
            Set<NodeId> firewalled = occurringAtLeast(
                    failures.stream().flatMap(dial -> Stream.of(dial.from(), dial.to())), FAILURES_TO_GENERALISE);
            firewalled.retainAll(isolated);
            cannotAccept.addAll(firewalled);
            cannotDial.addAll(firewalled);
        }

        private static Set<NodeId> occurringAtLeast(Stream<NodeId> members, int times) {
            Map<NodeId, Integer> counts = new TreeMap<>();
            members.forEach(member -> counts.merge(member, 1, Integer::sum));
            counts.values().removeIf(count -> count < times);
            return new TreeSet<>(counts.keySet());
        }
    }

    private final Map<NodeId, RosterMember> roster;
    private final Set<FailedDial> failures;
    private final Set<NodeId> inFailedDials = new TreeSet<>();
    private final Presumptions insideSites;
    private final Presumptions betweenSites;

    /**
     * Derives the reachability from the roster and the reported failures.
     *
     * @param roster all members of the group; must not be modified afterwards
     * @param failures the failed dials between members of the roster
     * @param isolated the members that had no link except with their tree neighbours when their last dial failed
     */
    public PairReachability(Map<NodeId, RosterMember> roster, List<FailedDial> failures, Set<NodeId> isolated) {
        this.roster = roster;
        this.failures = new LinkedHashSet<>(failures);
        failures.forEach(dial -> inFailedDials.addAll(List.of(dial.from(), dial.to())));
        this.insideSites = new Presumptions(
                failures.stream()
                        .filter(dial -> !crossesSites(dial.from(), dial.to()))
                        .toList(),
                isolated);
        this.betweenSites = new Presumptions(failures, isolated);
    }

    /** Whether the member is behind NAT, or at either end of a failed dial. */
    boolean hasLimitedConnectivity(NodeId node) {
        return isInFailedDial(node)
                || member(node).filter(known -> known.member().isBehindNat()).isPresent();
    }

    boolean isInFailedDial(NodeId node) {
        return inFailedDials.contains(node);
    }

    Optional<RosterMember> member(NodeId node) {
        return Optional.ofNullable(roster.get(node));
    }

    /** Whether the first member is presumed to be able to dial the second; false if either is not in the group. */
    boolean canDial(NodeId from, NodeId to) {
        RosterMember dialler = roster.get(from);
        RosterMember target = roster.get(to);
        if (dialler == null || target == null || !to.isDialable()) {
            return false;
        }
        if (dialler.parent().equals(Optional.of(to))) {
            return true;
        }
        Presumptions presumptions = crossesSites(from, to) ? betweenSites : insideSites;
        return !isHiddenByNat(dialler, target)
                && !failures.contains(new FailedDial(from, to))
                && !presumptions.cannotAccept.contains(to)
                && !presumptions.cannotDial.contains(from);
    }

    /** Whether the target is behind NAT in another site than the dialler. */
    public static boolean isHiddenByNat(RosterMember dialler, RosterMember target) {
        return target.member().isBehindNat() && !dialler.site().equals(target.site());
    }

    /**
     * Whether a planned parent must open the link, because the child cannot dial the parent but the parent can dial the child. A
     * parent that runs an earlier release (its roster entry has no connectivity) dials its children only if it is a
     * transfer's source that accepts no connections.
     */
    boolean mustParentDial(NodeId parent, NodeId child) {
        return !canDial(child, parent)
                && canDial(parent, child)
                && (!parent.isDialable()
                        || member(parent)
                                .flatMap(known -> known.member().connectivity())
                                .isPresent());
    }

    /** Whether the parent can send to the child, whichever of them dials. */
    boolean canConnect(NodeId parent, NodeId child) {
        return canDial(child, parent) || mustParentDial(parent, child);
    }

    boolean crossesSites(NodeId one, NodeId other) {
        return !siteOf(one).equals(siteOf(other));
    }

    private Site siteOf(NodeId node) {
        return member(node).map(RosterMember::site).orElse(Site.NONE);
    }

    /**
     * Returns the path between two members in the group's tree, excluding {@code from} and including {@code to}. If a
     * member's chain of parents does not reach the root, the last member of that chain is treated as a child of the
     * root.
     */
    List<NodeId> path(NodeId from, NodeId to) {
        List<NodeId> up = ancestors(from);
        List<NodeId> down = ancestors(to);
        while (up.size() > 1 && down.size() > 1 && up.get(up.size() - 2).equals(down.get(down.size() - 2))) {
            up.removeLast();
            down.removeLast();
        }
        Collections.reverse(down);
        Set<NodeId> path = new LinkedHashSet<>(up);
        path.addAll(down);
        path.remove(from);
        List<NodeId> members = new ArrayList<>(path);
        return members.subList(0, members.indexOf(to) + 1);
    }

    /** Returns the member and its ancestors, ending with the root. */
    private List<NodeId> ancestors(NodeId node) {
        List<NodeId> chain = new ArrayList<>();
        RosterMember at = roster.get(node);
        while (at != null && chain.size() < DEPTH_MAX && !chain.contains(at.id())) {
            chain.add(at.id());
            if (at.parent().isEmpty()) {
                return chain;
            }
            at = roster.get(at.parent().get());
        }
        roster.values().stream()
                .filter(member -> member.parent().isEmpty())
                .limit(1)
                .forEach(root -> chain.add(root.id()));
        return chain;
    }

    /**
     * Returns the <em>spokes</em>: sites that can reach only some of the other sites, such as branch offices that reach
     * only the head office. A failed dial between two sites makes both of them spokes, unless a link of the group's
     * tree connects these two sites.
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
