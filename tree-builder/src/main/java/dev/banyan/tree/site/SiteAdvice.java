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
 * Finds parent changes (moves) after which only one tree link leads into each site and region. A <em>part</em> is a
 * connected piece of the tree within one site. The parts are visited from the root down. The top member of a part is
 * advised to attach to an earlier part whose site is nearer to its own than its current parent's site is. An earlier
 * part is never below a later one, so no order of the moves can form a cycle.
 */
public final class SiteAdvice {
    /** The maximum number of moves in one result. It bounds the advice messages and the concurrent parent changes. */
    private static final int MOVES_MAX = 2048;

    /** A possible parent: a member of a visited part that accepts children. */
    private static final class PossibleParent {
        final NodeId node;
        final int depth;
        final int visitOrder;
        int freeSlots;

        PossibleParent(NodeId node, int depth, int visitOrder, int freeSlots) {
            this.node = node;
            this.depth = depth;
            this.visitOrder = visitOrder;
            this.freeSlots = freeSlots;
        }
    }

    /** The possible parents in one site or region; see {@link Site#scopes}. */
    private static final class Scope {
        final List<PossibleParent> parents = new ArrayList<>();
        final PriorityQueue<PossibleParent> withFreeSlots =
                new PriorityQueue<>(Comparator.<PossibleParent>comparingInt(parent -> parent.depth)
                        .thenComparingInt(parent -> parent.visitOrder));

        int rotationIndex;

        /**
         * Takes a free slot of the parent that is nearest to the root. If all parents are full, they are chosen in
         * round-robin order, and the advised member must displace a child.
         */
        PossibleParent takeSlot() {
            while (!withFreeSlots.isEmpty() && withFreeSlots.element().freeSlots <= 0) {
                withFreeSlots.remove();
            }
            PossibleParent parent = withFreeSlots.isEmpty() ? nextInRotation() : withFreeSlots.element();
            parent.freeSlots--;
            return parent;
        }

        PossibleParent nextInRotation() {
            return parents.get(rotationIndex++ % parents.size());
        }
    }

    private record Visit(Member member, Site parentSite, int depth) {}

    private final MemberTree tree;
    private final Map<String, Scope> scopes = new LinkedHashMap<>();
    private final ArrayDeque<Visit> pendingTops = new ArrayDeque<>();
    private final List<Visit> outboundLeaves = new ArrayList<>();
    private final List<SiteMessage.Advise> moves = new ArrayList<>();
    private int parentCount;

    private SiteAdvice(MemberTree tree) {
        this.tree = tree;
    }

    /** Returns the moves; empty if none is needed. Takes time proportional to the number of members. */
    public static List<SiteMessage.Advise> of(MemberTree tree) {
        return new SiteAdvice(tree).find();
    }

    private List<SiteMessage.Advise> find() {
        visitPart(tree.root(), 0);
        while (!pendingTops.isEmpty() && moves.size() < MOVES_MAX) {
            Visit top = pendingTops.remove();
            Optional<PossibleParent> parent = nearerScope(top).map(Scope::takeSlot);
            parent.ifPresent(found -> advise(top, found));
            visitPart(top.member(), parent.map(found -> found.depth + 1).orElse(top.depth()));
        }
        // Members that accept no connections use separate slots, so a full parent is suitable too.
        for (int i = 0; i < outboundLeaves.size() && moves.size() < MOVES_MAX; i++) {
            Visit leaf = outboundLeaves.get(i);
            nearerScope(leaf).ifPresent(scope -> advise(leaf, scope.nextInRotation()));
        }
        return moves;
    }

    private void advise(Visit visit, PossibleParent parent) {
        moves.add(new SiteMessage.Advise(visit.member().id(), List.of(parent.node)));
    }

    /** Returns the innermost scope of the member's site that has possible parents and excludes its parent's site. */
    private Optional<Scope> nearerScope(Visit visit) {
        Site site = visit.member().siteOrNone();
        return site.scopes().stream()
                .limit(site.distanceTo(visit.parentSite()))
                .flatMap(key -> Optional.ofNullable(scopes.get(key)).stream())
                .findFirst();
    }

    private void visitPart(Member top, int depth) {
        Site site = top.siteOrNone();
        List<String> scopeKeys = site.scopes();
        ArrayDeque<Visit> toVisit = new ArrayDeque<>(List.of(new Visit(top, site, depth)));
        while (!toVisit.isEmpty()) {
            Visit at = toVisit.remove();
            int freeSlots = at.member().slots();
            for (Member child : tree.childrenOf(at.member())) {
                freeSlots -= child.id().isDialable() && !child.isBehindNatFor(site) ? 1 : 0;
                // Skip the subtree of a child whose release predates sites: it neither follows nor forwards advice.
                if (child.site().isPresent()) {
                    boolean inside = site.distanceTo(child.siteOrNone()) == 0;
                    (inside ? toVisit : child.id().isDialable() ? pendingTops : outboundLeaves)
                            .add(new Visit(child, site, at.depth() + 1));
                }
            }
            if (at.member().slots() > 0) {
                // Only members of the same site can connect to a member behind NAT.
                addParent(
                        new PossibleParent(at.member().id(), at.depth(), parentCount++, freeSlots),
                        at.member().isBehindNat() ? scopeKeys.subList(0, 1) : scopeKeys);
            }
        }
    }

    private void addParent(PossibleParent parent, List<String> scopeKeys) {
        for (String key : scopeKeys) {
            Scope scope = scopes.computeIfAbsent(key, _ -> new Scope());
            scope.parents.add(parent);
            scope.withFreeSlots.add(parent);
        }
    }
}
