package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentChoice.Choice;
import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason;
import dev.banyan.tree.protocol.PlaceReason.Basis;
import dev.banyan.tree.protocol.PlaceReason.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Describes, for later diagnosis, why this node chose a peer for an attach request and rejected the others. */
final class PlaceReasons {
    /** The reason to record if a peer was chosen without comparing costs, for example after a redirect. */
    static final PlaceReason ADVISED = new PlaceReason(Basis.ADVISED, Optional.empty());

    private final boolean dialable;
    private final CandidateTable table;
    private final ParentCost cost;

    PlaceReasons(NodeId self, CandidateTable table, ParentCost cost) {
        this.dialable = self.isDialable();
        this.table = table;
        this.cost = cost;
    }

    /**
     * Describes the decision of {@link ParentChoice#best} for the same arguments, and the rejected alternatives. A node
     * that accepts no connections always gets {@link Basis#SPREAD}, without alternatives.
     */
    PlaceReason explain(
            Goal goal,
            Choice chosen,
            Collection<NodeId> answered,
            Predicate<NodeId> isUsable,
            Predicate<NodeId> isExcluded,
            int subtreeSize,
            Place place) {
        if (!dialable) {
            return new PlaceReason(Basis.SPREAD, Optional.empty());
        }
        List<PlaceReason.Option> others = new ArrayList<>(answered.size() + 1);
        for (NodeId node : answered) {
            CandidateTable.KnownPeer known = table.get(node);
            if (known != null && known.position != null && !node.equals(chosen.node())) {
                long delay = known.position.delayNanos();
                long costNanos = cost.nanos(known.position, known.rttNanos, subtreeSize);
                Verdict verdict = ParentChoice.verdict(goal, known, costNanos, place);
                others.add(option(node, verdict, delay, known.rttNanos, costNanos));
            }
        }
        NodeId parent = place.parent();
        if (goal.urgency() == Urgency.MOVE && parent != null) {
            long costNanos = place.costNanos(cost, subtreeSize);
            others.add(option(parent, Verdict.FORMER, place.parentDelayNanos(), place.parentRttNanos(), costNanos));
        }
        others.sort((a, b) -> isIncomparable(a) != isIncomparable(b)
                ? Boolean.compare(isIncomparable(a), isIncomparable(b))
                : Long.compare(a.costNanos(), b.costNanos()));
        List<PlaceReason.Option> rejected = others.stream()
                .limit(PlaceReason.TURNED_DOWN_MAX)
                .map(option -> withCorrectedVerdict(option, isUsable, isExcluded))
                .toList();
        return new PlaceReason(basis(goal, chosen), chosen.displaces(), 0, rejected);
    }

    private static PlaceReason.Option option(
            NodeId node, Verdict verdict, long parentDelayNanos, long rttNanos, long costNanos) {
        return new PlaceReason.Option(node, verdict, rttNanos, parentDelayNanos + rttNanos / 2, costNanos);
    }

    /** Whether the peer's cost is meaningless, because the peer is detached or follows a worse root. */
    private static boolean isIncomparable(PlaceReason.Option option) {
        return option.verdict() == Verdict.NOT_ATTACHED || option.verdict() == Verdict.WORSE_ROOT;
    }

    /** Replaces COSTS_MORE if the peer was unusable, because it is in this node's subtree or has recently refused. */
    private static PlaceReason.Option withCorrectedVerdict(
            PlaceReason.Option option, Predicate<NodeId> isUsable, Predicate<NodeId> isExcluded) {
        if (option.verdict() != Verdict.COSTS_MORE || isUsable.test(option.node())) {
            return option;
        }
        Verdict verdict = isExcluded.test(option.node()) ? Verdict.BELOW : Verdict.REFUSED;
        return new PlaceReason.Option(
                option.node(), verdict, option.rttNanos(), option.delayNanos(), option.costNanos());
    }

    private Basis basis(Goal goal, Choice chosen) {
        if (chosen.displaces().isPresent()) {
            return chosen.offers().isPresent() ? Basis.EXCHANGED : Basis.TOOK_OVER;
        }
        CandidateTable.@Nullable KnownPeer known = table.get(chosen.node());
        boolean hadRoom = known != null && known.position != null && known.position.accepts(goal.urgency());
        return hadRoom ? Basis.LEAST_COST : Basis.FREED;
    }
}
