package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Displacement.Searcher;
import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.latency.Vivaldi;

/**
 * Evaluates an exchange, in which a node that seeks a better parent swaps positions with a child of a full member. Both keep their
 * subtrees. The child's round-trip time to its new parent is predicted pessimistically; the child measures that time before moving.
 */
record Exchange(MoveMargin margin, ParentCost cost, Vivaldi vivaldi) {
    /**
     * Evaluates the swap in which the searching node takes the child's position, and the child moves below the
     * searching node's current parent.
     *
     * @param position the position of {@code parent}, the full member whose child {@code hint} describes
     * @return the change in the total cost of both subtrees, plus the minimum saving that {@link MoveMargin} demands.
     *     Only a negative result justifies the swap. The result is 0 if the searching node would save too little, or if
     *     the coordinates are unknown or too uncertain
     */
    long swapCostChangeNanos(Searcher searcher, CandidateTable.KnownPeer parent, Position position, ChildHint hint) {
        Coordinate searcherParentCoordinate = searcher.place().parentCoordinate();
        Coordinate childCoordinate = hint.coordinate();
        long savedNanos = savingNanos(searcher, parent, position);
        if (savedNanos == 0
                || searcherParentCoordinate == null
                || !isReliable(searcherParentCoordinate)
                || !isReliable(childCoordinate)) {
            return 0;
        }
        long rttAfter = pessimisticRttNanos(searcherParentCoordinate, childCoordinate);
        long delayBefore = position.delayNanos() + hint.rttNanos() / 2;
        long delayAfter = searcher.place().parentDelayNanos() + rttAfter / 2;
        long linkCostChange = cost.linkCostNanos(rttAfter) - cost.linkCostNanos(hint.rttNanos());
        long requiredSaving = margin.minSavingNanos(delayAfter) * Math.max(searcher.subtreeSize(), hint.subtreeSize());
        return -savedNanos * searcher.subtreeSize()
                + (delayAfter - delayBefore) * hint.subtreeSize()
                + linkCostChange
                + requiredSaving;
    }

    /** Like {@link #swapCostChangeNanos}, but the child is the searching node's own parent, and would move below the searching node. */
    long parentSwapCostChangeNanos(
            Searcher searcher, CandidateTable.KnownPeer parent, Position position, ChildHint hint) {
        long savedNanos = savingNanos(searcher, parent, position);
        if (savedNanos == 0) {
            return 0;
        }
        int membersMovingDown = Math.max(1, hint.subtreeSize() - searcher.subtreeSize());
        long delayBefore = position.delayNanos() + hint.rttNanos() / 2;
        long delayAfter =
                position.delayNanos() + parent.rttNanos / 2 + searcher.place().parentRttNanos() / 2;
        long requiredSaving = margin.minSavingNanos(delayAfter) * Math.max(searcher.subtreeSize(), membersMovingDown);
        return -savedNanos * searcher.subtreeSize() + (delayAfter - delayBefore) * membersMovingDown + requiredSaving;
    }

    private boolean isReliable(Coordinate coordinate) {
        return vivaldi.isPlausible(coordinate) && coordinate.error() < 1;
    }

    /** Returns the predicted round-trip time, increased by the larger relative error of the two coordinates. */
    private static long pessimisticRttNanos(Coordinate a, Coordinate b) {
        return (long) (a.rttNanos(b) * (1.0 + Math.max(a.error(), b.error())));
    }

    /**
     * Returns the cost that the searching node would save as a child of {@code parent}, compared with its best position
     * without an exchange; 0 if the saving does not exceed the {@link MoveMargin}.
     */
    private long savingNanos(Searcher searcher, CandidateTable.KnownPeer parent, Position position) {
        long savedNanos =
                searcher.alternativeNanos(cost) - cost.nanos(position, parent.rttNanos, searcher.subtreeSize());
        return savedNanos > margin.minSavingNanos(position.delayNanos() + parent.rttNanos / 2) ? savedNanos : 0;
    }
}
