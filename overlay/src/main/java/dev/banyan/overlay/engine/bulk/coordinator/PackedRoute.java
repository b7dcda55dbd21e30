package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.Route;
import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.transfer.StripeSet;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The wire form of a {@link Route}, one member's part of a transfer's plan. A message lists each peer once, and its routes
 * refer to peers by their index in that list.
 *
 * @param seated whether the plan includes the member
 * @param recipient whether the member is a recipient; always false if the announcement lists the recipients
 * @param candidates for each stripe, the parent that sends that stripe to the member, followed by the peers that replace that
 *     parent if it is lost
 * @param children some of the member's children. Most are omitted, because a child normally dials its parent; {@link
 *     Route#children} states which are listed
 * @param pullPeers additional peers from which the member may request individual chunks; present only in a route that
 *     the member has requested
 * @param dialledChildren the children that the member dials, although normally a child dials its parent; absent if
 *     there are none
 * @param diallingParents the parents that dial the member; absent if there are none
 */
public record PackedRoute(
        NodeId node,
        boolean seated,
        boolean recipient,
        List<List<Integer>> candidates,
        List<Integer> children,
        Optional<List<Integer>> pullPeers,
        Optional<List<Integer>> dialledChildren,
        Optional<List<Integer>> diallingParents) {
    public PackedRoute {
        candidates = candidates.stream().map(List::copyOf).toList();
        children = List.copyOf(children);
        boolean fits = !candidates.isEmpty()
                && candidates.size() <= StripeSet.COUNT_MAX
                && candidates.stream().allMatch(ofStripe -> ofStripe.size() <= Route.CANDIDATES_MAX)
                && children.size() <= Route.CHILDREN_MAX
                && pullPeers.map(List::size).orElse(0) <= Route.PULL_PEERS_MAX
                && dialledChildren.map(List::size).orElse(0) <= Route.CHILDREN_MAX
                && diallingParents.map(List::size).orElse(0) <= StripeSet.COUNT_MAX;
        if (!fits) {
            throw new IllegalArgumentException("the route of " + node + " has an invalid number of stripes or peers");
        }
    }

    /** Packs a route. {@code indices} maps the message's peers to their indices; the route's new peers are added. */
    static PackedRoute of(Route route, Map<Routing.Peer, Integer> indices) {
        Function<List<Routing.Peer>, List<Integer>> pack = peers -> peers.stream()
                .map(peer -> indices.computeIfAbsent(peer, _ -> indices.size()))
                .toList();
        return new PackedRoute(
                route.node(),
                route.seated(),
                route.recipient(),
                route.candidates().stream().map(pack).toList(),
                pack.apply(route.children()),
                route.pullPeers().map(pack),
                Optional.of(route.reversals().children())
                        .filter(peers -> !peers.isEmpty())
                        .map(pack),
                Optional.of(route.reversals().parents())
                        .filter(peers -> !peers.isEmpty())
                        .map(pack));
    }

    void requireIndicesBelow(int peerCount) {
        if (Stream.concat(
                        candidates.stream(),
                        Stream.of(Optional.of(children), pullPeers, dialledChildren, diallingParents)
                                .flatMap(Optional::stream))
                .flatMap(List::stream)
                .anyMatch(index -> index < 0 || index >= peerCount)) {
            throw new IllegalArgumentException(
                    "the route of " + node + " refers to a peer that its message does not list");
        }
    }

    Route unpack(List<Routing.Peer> peers) {
        Function<List<Integer>, List<Routing.Peer>> unpack =
                indices -> indices.stream().map(peers::get).toList();
        return new Route(
                node,
                seated,
                recipient,
                candidates.stream().map(unpack).toList(),
                unpack.apply(children),
                pullPeers.map(unpack),
                new Route.Reversals(
                        dialledChildren.map(unpack).orElse(List.of()),
                        diallingParents.map(unpack).orElse(List.of())));
    }
}
