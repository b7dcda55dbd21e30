package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One member's view of a plan, derived either from the whole {@link StripePlan} or from its {@link Route}. */
public interface Routing {
    /**
     * Another member of the plan.
     *
     * @param dataAddress the {@code host:port} at which the member accepts links
     * @param site absent if the plan has no sites
     */
    record Peer(NodeId node, String dataAddress, Optional<Site> site) {}

    /** Whether the plan includes this member; false if it joined after the plan was made, or takes no part. */
    boolean seated();

    /** Returns, for each stripe, the planned parent, or a backup if the parent is in {@code lost}; empty if there is neither. */
    List<Optional<NodeId>> upstreams(Set<NodeId> lost);

    /**
     * Whether the plan makes the peer a child of this member in any stripe. A peer can be an upstream in one stripe and
     * a child in another. Call this method only for a peer that {@link #upstreams} can return, because a {@link Route}
     * omits most other children.
     */
    boolean isChild(NodeId peer);

    /**
     * Returns the children that this member must dial if it is the source of the transfer and accepts no connections. A
     * view of the whole plan adds the members for which this member replaces a parent in {@code lost}. A {@link Route}
     * ignores {@code lost}.
     */
    List<NodeId> childrenToDialAsSource(Set<NodeId> lost);

    /** Returns the children that this member dials because they cannot dial this member. */
    List<NodeId> dialledChildren();

    boolean isDialledBy(NodeId peer);

    /** Returns the pull peers; absent for a route that does not list them, so that the member must ask the root. */
    Optional<List<Peer>> pullPeers(TransferHeader header);

    /** Looks up another member; empty if this view of the plan does not contain it. */
    Optional<Peer> peer(NodeId node);

    /** Returns the view of a member that has the whole plan. */
    static Routing of(StripePlan plan, NodeId self, Site site) {
        Optional<Integer> seat = plan.seatOf(self);
        return new Routing() {
            @Override
            public boolean seated() {
                return seat.isPresent();
            }

            @Override
            public List<Optional<NodeId>> upstreams(Set<NodeId> lost) {
                return seat.map(ownSeat -> plan.parentsOf(ownSeat, lost))
                        .orElseGet(() -> plan.parentsOf(self, site, lost));
            }

            @Override
            public boolean isChild(NodeId peer) {
                return seat.flatMap(ownSeat -> plan.seatOf(peer).filter(otherSeat -> plan.isParent(ownSeat, otherSeat)))
                        .isPresent();
            }

            @Override
            public List<NodeId> childrenToDialAsSource(Set<NodeId> lost) {
                return plan.childrenOf(self, lost).stream()
                        .map(StripePlan.Seat::node)
                        .toList();
            }

            @Override
            public List<NodeId> dialledChildren() {
                return seat.flatMap(ownSeat -> plan.seats().get(ownSeat).dialledChildren()).orElse(List.of()).stream()
                        .map(child -> plan.seats().get(child).node())
                        .toList();
            }

            @Override
            public boolean isDialledBy(NodeId peer) {
                return seat.flatMap(ownSeat -> plan.seatOf(peer)
                                .filter(otherSeat -> plan.seats().get(otherSeat).dials(ownSeat)))
                        .isPresent();
            }

            @Override
            public Optional<List<Peer>> pullPeers(TransferHeader header) {
                return Optional.of(plan.pullPeers().of(self, site, header));
            }

            @Override
            public Optional<Peer> peer(NodeId node) {
                return plan.seatOf(node).map(plan.seats()::get).map(StripePlan.Seat::peer);
            }
        };
    }
}
