package dev.banyan.bench.simulate;

import dev.banyan.tree.narada.MeshView;
import dev.banyan.tree.narada.Narada;
import dev.banyan.tree.nice.ClusterRoster;
import dev.banyan.tree.nice.Nice;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Wraps a member's tree-building protocol, and exposes its state to the measurements. */
final class WatchedBuilder implements TreeProtocol {
    private final NodeId self;
    private final TreeProtocol builder;
    private List<Candidate> offeredCandidates = List.of();

    WatchedBuilder(NodeId self, TreeProtocol builder) {
        this.self = self;
        this.builder = builder;
    }

    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        List<Effect> effects = builder.handle(nowNanos, input);
        for (Effect effect : effects) {
            if (effect instanceof Effect.OfferCandidates offer) {
                offeredCandidates = offer.nearestFirst();
            }
        }
        return effects;
    }

    @Override
    public long nextWakeNanos() {
        return builder.nextWakeNanos();
    }

    /** The NICE clusters that this member is in, layer 0 first; none with another protocol. */
    List<ClusterRoster> clusters() {
        return builder instanceof Nice nice ? nice.clusters() : List.of();
    }

    /** Narada's mesh as this member sees it; empty with another protocol. */
    Optional<MeshView> mesh() {
        return builder instanceof Narada narada ? Optional.of(narada.view()) : Optional.empty();
    }

    /** Returns NICE's cluster peers, Narada's members and the offered candidate parents. */
    Set<NodeId> peersKnown() {
        TreeSet<NodeId> known = new TreeSet<>();
        clusters().forEach(cluster -> known.addAll(cluster.members()));
        if (builder instanceof Narada narada) {
            known.addAll(narada.members());
        }
        offeredCandidates.forEach(candidate -> known.add(candidate.node()));
        known.remove(self);
        return known;
    }
}
