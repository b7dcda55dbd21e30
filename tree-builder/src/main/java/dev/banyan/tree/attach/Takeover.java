package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentChoice.Choice;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Selects the child of a full member whose displacement most reduces the total cost of its and this node's subtrees.
 */
final class Takeover {
    /**
     * The searching node, which would displace a child.
     *
     * @param openCost the cost of the best free slot found; {@link Long#MAX_VALUE} if there is none
     * @param subtreeSize the number of members in the node's subtree, including itself
     * @param freeSlots the slots that the node could give to the displaced child
     */
    record Searcher(Urgency urgency, long openCost, int subtreeSize, int freeSlots, Place place) {
        boolean moves() {
            return urgency == Urgency.MOVE;
        }

        boolean hasNothingElse() {
            return openCost == Long.MAX_VALUE;
        }

        /** Returns the cost of the best position that the node can have without displacing a child. */
        long alternativeNanos(ParentCost cost) {
            return moves() ? Math.min(openCost, place.costNanos(cost, subtreeSize)) : openCost;
        }
    }

    /**
     * One option for displacing a child.
     *
     * @param change the change in the total cost of both subtrees; negative for a gain, 0 if none is worthwhile
     * @param offers the child's new parent in an exchange; empty if the child moves below this node
     */
    private record Way(long change, Optional<NodeId> offers) {
        static final Way NONE = new Way(0, Optional.empty());

        Way orBetter(long otherChange, Optional<NodeId> otherOffers) {
            return otherChange < change ? new Way(otherChange, otherOffers) : this;
        }
    }

    private final AttachContext context;
    private final CandidateTable table;
    private final MoveMargin margin;
    private final ParentCost cost;
    private final Exchange exchange;

    Takeover(AttachContext context, CandidateTable table, MoveMargin margin, ParentCost cost, Exchange exchange) {
        this.context = context;
        this.table = table;
        this.margin = margin;
        this.cost = cost;
        this.exchange = exchange;
    }

    /**
     * Returns the best displacement, if any is worthwhile.
     *
     * @param placesAsked the children that this node has already tried to displace
     */
    Optional<Choice> best(Searcher searcher, Map<NodeId, List<ChildHint>> redirects, Set<NodeId> placesAsked) {
        Way bestWay = Way.NONE;
        Optional<Choice> best = Optional.empty();
        for (Map.Entry<NodeId, List<ChildHint>> redirect : redirects.entrySet()) {
            CandidateTable.Known parent = table.get(redirect.getKey());
            if (parent == null
                    || !parent.isMeasured()
                    || parent.position == null
                    || !parent.position.attached()
                    || !ParentChoice.followsFittingRoot(parent.position, searcher.place())) {
                continue;
            }
            for (ChildHint hint : redirect.getValue()) {
                if (hint.child().equals(context.id()) || placesAsked.contains(hint.child())) {
                    continue;
                }
                Way way = way(searcher, parent, parent.position, hint);
                if (way.change() < bestWay.change()) {
                    bestWay = way;
                    best = Optional.of(new Choice(parent.node, Optional.of(hint.child()), way.offers()));
                }
            }
        }
        return best;
    }

    private Way way(Searcher searcher, CandidateTable.Known parent, Position stands, ChildHint hint) {
        Way way = Way.NONE;
        boolean spare = stands.freeOrphanSlots() > 0;
        boolean ancestor = searcher.place().pathContains(hint.child());
        // If the parent has a spare slot, this node can attach before the child moves. Otherwise the child must first
        // move below this node, which would form a cycle if it is an ancestor.
        boolean childFirst = !ancestor && (searcher.moves() || searcher.hasNothingElse());
        boolean childStaysNear = ParentCost.betweenNanos(hint.site(), context.self.site())
                <= ParentCost.betweenNanos(hint.site(), stands.site());
        boolean needed = !searcher.moves() && searcher.hasNothingElse();
        if (searcher.freeSlots() > 0 && (spare || childFirst) && (childStaysNear || needed)) {
            way = way.orBetter(changeBelow(searcher, parent, stands, hint), Optional.empty());
        }
        if (cost.ofSiteNanos(stands.site())
                        + cost.ofSiteNanos(hint.site())
                        + cost.ofSiteNanos(searcher.place().parentSite())
                > 0) {
            // The nodes are not all in one site, so an exchange could move the child out of its site.
            return way;
        }
        Optional<NodeId> left = Optional.ofNullable(searcher.place().parent());
        if (searcher.moves() && !spare && !ancestor && left.isPresent()) {
            way = way.orBetter(exchange.withStranger(searcher, parent, stands, hint), left);
        }
        if (searcher.moves() && !spare && left.equals(Optional.of(hint.child())) && searcher.freeSlots() > 0) {
            way = way.orBetter(exchange.withParent(searcher, parent, stands, hint), Optional.of(context.id()));
        }
        return way;
    }

    /** Whether displacing the child, without an exchange, would lower the total cost at the given round-trip time. */
    boolean mightTake(Searcher searcher, CandidateTable.Known parent, ChildHint hint, long rttNanos) {
        Position stands = parent.position;
        return stands != null
                && !hint.child().equals(context.id())
                && changeBelow(searcher, parent, stands, hint, rttNanos) < 0;
    }

    /**
     * Returns the change in the total cost of both subtrees if this node takes the child's position and becomes its
     * parent, plus the {@link MoveMargin}; 0 if this node gains no more than that margin, or the child is unmeasured.
     */
    private long changeBelow(Searcher searcher, CandidateTable.Known parent, Position stands, ChildHint hint) {
        CandidateTable.Known child = table.get(hint.child());
        if (child == null || !child.isMeasured()) {
            return 0;
        }
        if (searcher.hasNothingElse() && hint.slots() == 0) {
            // No slot is free anywhere, and this child prevents the tree from growing. Always displace it.
            return Long.MIN_VALUE / 2;
        }
        return changeBelow(searcher, parent, stands, hint, child.rttNanos);
    }

    private long changeBelow(
            Searcher searcher, CandidateTable.Known parent, Position stands, ChildHint hint, long childRttNanos) {
        long mine = stands.delayNanos() + parent.rttNanos / 2;
        long saved = searcher.alternativeNanos(cost) - cost.nanos(stands, parent.rttNanos, searcher.subtreeSize());
        long least = margin.nanos(mine);
        if (saved <= least) {
            return 0;
        }
        long childNow = stands.delayNanos() + hint.rttNanos() / 2;
        long childThen = mine + childRttNanos / 2;
        long links = cost.ofLinkNanos(childRttNanos) - cost.ofLinkNanos(hint.rttNanos());
        return (least - saved) * searcher.subtreeSize() + (childThen - childNow) * hint.subtreeSize() + links;
    }
}
