package dev.banyan.tree.site;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Finds moves after which only one tree link leads into each site and region. The parts are visited from the root. The
 * top member of a part is advised to attach to an earlier part whose site is nearer than that of its parent. An earlier
 * part is never below a later one, so the moves cannot form a cycle, in whatever order they happen.
 */
public final class SiteAdvice {
    /** The maximum number of moves in one result. It bounds the advice messages and the concurrent parent changes. */
    private static final int MOVES_MAX = 2048;

    /** A possible parent: a member of a visited part that accepts children. */
    private static final class Host {
        final NodeId node;
        final int depth;
        final int number;
        int freeSlots;

        Host(NodeId node, int depth, int number, int freeSlots) {
            this.node = node;
            this.depth = depth;
            this.number = number;
            this.freeSlots = freeSlots;
        }
    }

    /** The possible parents in one site or region; see {@link Site#scopes}. */
    private static final class Scope {
        final List<Host> hosts = new ArrayList<>();
        final PriorityQueue<Host> open = new PriorityQueue<>(
                Comparator.<Host>comparingInt(host -> host.depth).thenComparingInt(host -> host.number));

        int turn;

        /**
         * Takes a free slot of the host that is nearest to the root. If all hosts are full, they are chosen in
         * round-robin order, and the advised member must displace a child.
         */
        Host takeSlot() {
            while (!open.isEmpty() && open.element().freeSlots <= 0) {
                open.remove();
            }
            Host host = open.isEmpty() ? next() : open.element();
            host.freeSlots--;
            return host;
        }

        Host next() {
            return hosts.get(turn++ % hosts.size());
        }
    }

    private record Visit(Member member, Site parentSite, int depth) {}

    private final MemberTree tree;
    private final Map<String, Scope> scopes = new LinkedHashMap<>();
    private final ArrayDeque<Visit> tops = new ArrayDeque<>();
    private final List<Visit> outbound = new ArrayList<>();
    private final List<SiteMessage.Advise> moves = new ArrayList<>();
    private int hostCount;

    private SiteAdvice(MemberTree tree) {
        this.tree = tree;
    }

    /** Returns the moves; empty if none is needed. Takes time proportional to the number of members. */
    public static List<SiteMessage.Advise> of(MemberTree tree) {
        return new SiteAdvice(tree).find();
    }

    private List<SiteMessage.Advise> find() {
        visitPart(tree.root(), 0);
        while (!tops.isEmpty() && moves.size() < MOVES_MAX) {
            Visit top = tops.remove();
            Optional<Host> host = nearerScope(top).map(Scope::takeSlot);
            host.ifPresent(found -> advise(top, found));
            visitPart(top.member(), host.map(found -> found.depth + 1).orElse(top.depth()));
        }
        // Members that accept no connections use outbound slots, so a full host is suitable too.
        for (int i = 0; i < outbound.size() && moves.size() < MOVES_MAX; i++) {
            Visit leaf = outbound.get(i);
            nearerScope(leaf).ifPresent(scope -> advise(leaf, scope.next()));
        }
        return moves;
    }

    private void advise(Visit visit, Host host) {
        moves.add(new SiteMessage.Advise(visit.member().id(), List.of(host.node)));
    }

    private Optional<Scope> nearerScope(Visit visit) {
        Site site = visit.member().siteOrNone();
        return site.scopes().stream()
                .limit(site.distanceTo(visit.parentSite()))
                .flatMap(key -> Optional.ofNullable(scopes.get(key)).stream())
                .findFirst();
    }

    private void visitPart(Member top, int depth) {
        Site site = top.siteOrNone();
        List<String> keys = site.scopes();
        ArrayDeque<Visit> open = new ArrayDeque<>(List.of(new Visit(top, site, depth)));
        while (!open.isEmpty()) {
            Visit at = open.remove();
            int freeSlots = at.member().slots();
            for (Member child : tree.childrenOf(at.member())) {
                freeSlots -= child.id().isDialable() && !child.isBehindNatFor(site) ? 1 : 0;
                // A version without sites neither follows nor forwards advice, so its subtree is skipped.
                if (child.site().isPresent()) {
                    boolean inside = site.distanceTo(child.siteOrNone()) == 0;
                    (inside ? open : child.id().isDialable() ? tops : outbound)
                            .add(new Visit(child, site, at.depth() + 1));
                }
            }
            if (at.member().slots() > 0) {
                // Only members of the same site can connect to a member behind NAT.
                addHost(
                        new Host(at.member().id(), at.depth(), hostCount++, freeSlots),
                        at.member().isBehindNat() ? keys.subList(0, 1) : keys);
            }
        }
    }

    private void addHost(Host host, List<String> keys) {
        for (String key : keys) {
            Scope scope = scopes.computeIfAbsent(key, absent -> new Scope());
            scope.hosts.add(host);
            scope.open.add(host);
        }
    }
}
