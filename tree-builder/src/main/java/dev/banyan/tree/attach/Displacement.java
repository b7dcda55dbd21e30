package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentChoice.Choice;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Selects which child of a full member this node should displace, that is, whose slot it should take. The choice minimizes the total
 * {@link ParentCost} of the child's and this node's subtrees.
 */
record Displacement(
        AttachContext context, CandidateTable table, MoveMargin margin, ParentCost cost, Exchange exchange) {
    /**
     * The searching node, which would displace a child.
     *
     * @param freeSlotCost the cost of the best free slot found; {@link Long#MAX_VALUE} if there is none
     * @param subtreeSize the number of members in the node's subtree, including itself
     * @param freeSlots the slots that the node could give to the displaced child
     */
    record Searcher(Urgency urgency, long freeSlotCost, int subtreeSize, int freeSlots, Place place) {
        boolean isLook() {
            return urgency == Urgency.MOVE;
        }

        boolean foundNoFreeSlot() {
            return freeSlotCost == Long.MAX_VALUE;
        }

        /** Returns the cost of the best position that the node can have without displacing a child. */
        long alternativeNanos(ParentCost cost) {
            return isLook() ? Math.min(freeSlotCost, place.costNanos(cost, subtreeSize)) : freeSlotCost;
        }
    }

    /**
     * One option for displacing a child.
     *
     * @param costChange the change in the total cost of both subtrees; negative for a gain, 0 if no displacement is worthwhile
     * @param newParentOfChild the child's new parent in an exchange; otherwise empty, and this node adopts the child
     */
    private record Option(long costChange, Optional<NodeId> newParentOfChild) {
        static final Option NONE = new Option(0, Optional.empty());

        Option orBetter(long otherCostChange, Optional<NodeId> otherNewParent) {
            return otherCostChange < costChange ? new Option(otherCostChange, otherNewParent) : this;
        }
    }

    /**
     * Returns the best displacement, if any is worthwhile.
     *
     * @param redirects the children that each full member has listed
     * @param triedChildren the children that this node has already tried to displace
     */
    Optional<Choice> best(Searcher searcher, Map<NodeId, List<ChildHint>> redirects, Set<NodeId> triedChildren) {
        Option bestOption = Option.NONE;
        Optional<Choice> best = Optional.empty();
        for (Map.Entry<NodeId, List<ChildHint>> redirect : redirects.entrySet()) {
            CandidateTable.KnownPeer parent = table.get(redirect.getKey());
            if (parent == null
                    || !parent.isMeasured()
                    || parent.position == null
                    || !parent.position.attached()
                    || !ParentChoice.hasAcceptableRoot(parent.position, searcher.place())) {
                continue;
            }
            for (ChildHint hint : redirect.getValue()) {
                if (hint.child().equals(context.id()) || triedChildren.contains(hint.child())) {
                    continue;
                }
                Option option = bestOptionFor(searcher, parent, parent.position, hint);
                if (option.costChange() < bestOption.costChange()) {
                    bestOption = option;
                    best = Optional.of(new Choice(parent.node, Optional.of(hint.child()), option.newParentOfChild()));
                }
            }
        }
        return best;
    }

    private Option bestOptionFor(
            Searcher searcher, CandidateTable.KnownPeer parent, Position parentPosition, ChildHint hint) {
        Option option = Option.NONE;
        boolean hasFreeOrphanSlot = parentPosition.freeOrphanSlots() > 0;
        boolean childIsAncestor = searcher.place().pathContains(hint.child());
        // If the parent has a free orphan slot, this node can attach before the child moves. Otherwise the child must
        // first move below this node, which would form a cycle if the child is an ancestor of this node.
        boolean childCanMoveFirst = !childIsAncestor && (searcher.isLook() || searcher.foundNoFreeSlot());
        boolean addsNoSitePenalty = ParentCost.penaltyBetweenNanos(hint.site(), context.self.site())
                <= ParentCost.penaltyBetweenNanos(hint.site(), parentPosition.site());
        boolean mustDisplace = !searcher.isLook() && searcher.foundNoFreeSlot();
        if (searcher.freeSlots() > 0
                && (hasFreeOrphanSlot || childCanMoveFirst)
                && (addsNoSitePenalty || mustDisplace)) {
            option = option.orBetter(costChangeIfAdopted(searcher, parent, parentPosition, hint), Optional.empty());
        }
        if (cost.sitePenaltyNanos(parentPosition.site())
                        + cost.sitePenaltyNanos(hint.site())
                        + cost.sitePenaltyNanos(searcher.place().parentSite())
                > 0) {
            // The nodes are not all in one site, so an exchange could move the child out of its site.
            return option;
        }
        Optional<NodeId> currentParent = Optional.ofNullable(searcher.place().parent());
        if (searcher.isLook() && !hasFreeOrphanSlot && !childIsAncestor && currentParent.isPresent()) {
            option = option.orBetter(
                    exchange.swapCostChangeNanos(searcher, parent, parentPosition, hint), currentParent);
        }
        if (searcher.isLook()
                && !hasFreeOrphanSlot
                && currentParent.equals(Optional.of(hint.child()))
                && searcher.freeSlots() > 0) {
            option = option.orBetter(
                    exchange.parentSwapCostChangeNanos(searcher, parent, parentPosition, hint),
                    Optional.of(context.id()));
        }
        return option;
    }

    /** Whether displacing the child, without an exchange, would lower the total cost, given the RTT to the child. */
    boolean mightDisplace(Searcher searcher, CandidateTable.KnownPeer parent, ChildHint hint, long childRttNanos) {
        Position parentPosition = parent.position;
        return parentPosition != null
                && !hint.child().equals(context.id())
                && costChangeIfAdopted(searcher, parent, parentPosition, hint, childRttNanos) < 0;
    }

    /**
     * Returns the change in the total cost of both subtrees if this node takes the child's position and becomes its
     * parent, plus the {@link MoveMargin}; 0 if this node gains no more than that margin, or the child is unmeasured.
     */
    private long costChangeIfAdopted(
            Searcher searcher, CandidateTable.KnownPeer parent, Position parentPosition, ChildHint hint) {
        CandidateTable.KnownPeer child = table.get(hint.child());
        if (child == null || !child.isMeasured()) {
            return 0;
        }
        if (searcher.foundNoFreeSlot() && hint.slots() == 0) {
            // No free slot was found, and this child offers none, so it stops the tree from growing. Displace it.
            return Long.MIN_VALUE / 2;
        }
        return costChangeIfAdopted(searcher, parent, parentPosition, hint, child.rttNanos);
    }

    private long costChangeIfAdopted(
            Searcher searcher,
            CandidateTable.KnownPeer parent,
            Position parentPosition,
            ChildHint hint,
            long childRttNanos) {
        long ownDelay = parentPosition.delayNanos() + parent.rttNanos / 2;
        long saved =
                searcher.alternativeNanos(cost) - cost.nanos(parentPosition, parent.rttNanos, searcher.subtreeSize());
        long requiredSaving = margin.minSavingNanos(ownDelay);
        if (saved <= requiredSaving) {
            return 0;
        }
        long childDelayBefore = parentPosition.delayNanos() + hint.rttNanos() / 2;
        long childDelayAfter = ownDelay + childRttNanos / 2;
        long linkCostChange = cost.linkCostNanos(childRttNanos) - cost.linkCostNanos(hint.rttNanos());
        return (requiredSaving - saved) * searcher.subtreeSize()
                + (childDelayAfter - childDelayBefore) * hint.subtreeSize()
                + linkCostChange;
    }
}
