package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One member's part of a {@link StripePlan}. The size of a route does not depend on the size of the group.
 *
 * @param seated whether the plan includes the member
 * @param recipient whether the transfer has a selection that includes the member; false in any other transfer
 * @param candidates for each stripe, the parent followed by the backups that replace it if it is lost
 * @param children up to {@link #CHILDREN_MAX} of the member's children that accept connections. Most children are
 *     omitted, because a child normally dials its parent. A child is listed only if the member itself accepts no
 *     connections, if the child is also in {@code candidates}, or if the child is in another site
 * @param pullPeers the members to dial for pulls; present only in a route that the member has requested from the root
 */
public record Route(
        NodeId node,
        boolean seated,
        boolean recipient,
        List<List<Peer>> candidates,
        List<Peer> children,
        Optional<List<Peer>> pullPeers,
        Reversals reversals)
        implements Routing {
    /**
     * A member's links on which the parent dials the child, because the child cannot dial the parent.
     *
     * @param children the children that the member dials
     * @param parents the parents that dial the member
     */
    public record Reversals(List<Peer> children, List<Peer> parents) {
        public static final Reversals NONE = new Reversals(List.of(), List.of());
    }

    /** The maximum number of candidates per stripe. A member that has lost all of them requests a new route. */
    public static final int CANDIDATES_MAX = 3;

    public static final int CHILDREN_MAX = 64;
    public static final int PULL_PEERS_MAX = 32;

    public Route {
        candidates = List.copyOf(candidates);
        children = List.copyOf(children);
    }

    /** Extracts a member's route. Members for which {@code gone} is true do not become candidates. */
    public static Route of(StripePlan plan, RosterMember member, boolean recipient, Predicate<NodeId> gone) {
        NodeId node = member.id();
        Optional<Integer> seat = plan.seatOf(node);
        List<List<Peer>> candidates = new ArrayList<>();
        Set<NodeId> candidateIds = new LinkedHashSet<>();
        List<Peer> diallingParents = new ArrayList<>();
        for (int stripe = 0; stripe < plan.stripeCount(); stripe++) {
            List<NodeId> found = new ArrayList<>();
            Predicate<NodeId> isExcluded = peer -> found.contains(peer) || gone.test(peer);
            for (int i = 0; i < CANDIDATES_MAX && found.size() == i; i++) {
                Optional<NodeId> next = seat.isPresent()
                        ? plan.parentOrBackup(seat.get(), stripe, isExcluded)
                        : plan.substitutes().upstreamForNewcomer(node, member.site(), stripe, isExcluded);
                next.ifPresent(found::add);
            }
            List<Peer> peers = new ArrayList<>(found.size());
            for (NodeId peer : found) {
                StripePlan.Seat parent = plan.seats().get(plan.seatOf(peer).orElseThrow());
                peers.add(parent.peer());
                if (candidateIds.add(peer) && seat.isPresent() && parent.dials(seat.get())) {
                    diallingParents.add(parent.peer());
                }
            }
            candidates.add(List.copyOf(peers));
        }
        // This method uses loops instead of streams for speed: for a JVM's first plan, it runs once per member before
        // the JIT has compiled the stream classes.
        List<Peer> children = new ArrayList<>();
        for (int index : seat.map(plan.substitutes()::childrenOf).orElse(List.of())) {
            StripePlan.Seat child = plan.seats().get(index);
            boolean isListed = !node.isDialable()
                    || candidateIds.contains(child.node())
                    || !child.siteOrNone().equals(member.site());
            if (isListed && child.node().isDialable() && children.size() < CHILDREN_MAX) {
                children.add(child.peer());
            }
        }
        List<Peer> dialled = seat.flatMap(own -> plan.seats().get(own).dialledChildren())
                .map(indices -> indices.stream()
                        .limit(CHILDREN_MAX)
                        .map(index -> plan.seats().get(index).peer())
                        .toList())
                .orElse(List.of());
        Reversals reversals = dialled.isEmpty() && diallingParents.isEmpty()
                ? Reversals.NONE
                : new Reversals(dialled, diallingParents);
        return new Route(node, seat.isPresent(), recipient, candidates, children, Optional.empty(), reversals);
    }

    public Route withPullPeers(StripePlan plan, Site site, TransferHeader header) {
        return new Route(
                node,
                seated,
                recipient,
                candidates,
                children,
                Optional.of(plan.pullPeers().of(node, site, header)),
                reversals);
    }

    @Override
    public Optional<List<Peer>> pullPeers(TransferHeader header) {
        return pullPeers;
    }

    @Override
    public List<Optional<NodeId>> upstreams(Set<NodeId> lost) {
        return candidates.stream()
                .map(ofStripe -> ofStripe.stream()
                        .map(Peer::node)
                        .filter(peer -> !lost.contains(peer))
                        .findFirst())
                .toList();
    }

    @Override
    public boolean isChild(NodeId peer) {
        return children.stream().anyMatch(child -> child.node().equals(peer));
    }

    /**
     * Returns the members in {@code children}, which this member must dial if it is the source of the file and accepts
     * no connections. Ignores {@code lost}, because the root makes a new plan when one of these children fails.
     */
    @Override
    public List<NodeId> childrenToDialAsSource(Set<NodeId> lost) {
        return children.stream().map(Peer::node).toList();
    }

    @Override
    public List<NodeId> dialledChildren() {
        return reversals.children().stream().map(Peer::node).toList();
    }

    @Override
    public boolean isDialledBy(NodeId peer) {
        return reversals.parents().stream().anyMatch(parent -> parent.node().equals(peer));
    }

    @Override
    public Optional<Peer> peer(NodeId other) {
        return peers().filter(peer -> peer.node().equals(other)).findFirst();
    }

    /**
     * Returns the candidates, the children, and the children that this member dials, possibly with duplicates. The
     * result omits {@code pullPeers}.
     */
    public Stream<Peer> peers() {
        return Stream.concat(candidates.stream(), Stream.of(children, reversals.children()))
                .flatMap(List::stream);
    }
}
