package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Site;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Computes the cost of attaching a node below a given parent. The cost is a time per member of the node's subtree: the
 * node's delay from the root, plus a fraction of the delay of the link to that parent. The second term favours short
 * links, which share few routers with other links. That term counts once for the whole subtree, and so is divided by
 * the subtree's size. A link between two sites adds a penalty that is meant to outweigh any difference in delay.
 */
final class ParentCost {
    /** The penalty for a link between two sites, per unit of {@link Site#distanceTo}. */
    static final long SITE_STEP_NANOS = 500_000_000;

    private final double linkWeight;
    private final Supplier<Site> site;

    /** @param site this node's current site */
    ParentCost(AttachSettings settings, Supplier<Site> site) {
        this.linkWeight = settings.linkWeight();
        this.site = site;
    }

    /** Returns the cost of attaching below {@code parent}, including the penalty if that parent is in another site. */
    long nanos(Position parent, long rttNanos, int subtreeSize) {
        return nanos(parent.delayNanos(), rttNanos, subtreeSize) + sitePenaltyNanos(parent.site());
    }

    /** Returns the additional cost of a parent in the given site; 0 if the site is unknown. */
    long sitePenaltyNanos(Optional<Site> parent) {
        return parent.isEmpty() ? 0 : SITE_STEP_NANOS * site.get().distanceTo(parent.get());
    }

    /** Returns the additional cost of a link between the two sites; 0 if either is unknown. */
    static long penaltyBetweenNanos(Optional<Site> child, Optional<Site> parent) {
        return child.isEmpty() || parent.isEmpty()
                ? 0
                : SITE_STEP_NANOS * child.get().distanceTo(parent.get());
    }

    /** Returns the cost without the penalty for another site. {@code subtreeSize} includes the node itself. */
    long nanos(long parentDelayNanos, long rttNanos, int subtreeSize) {
        return parentDelayNanos + rttNanos / 2 + linkCostNanos(rttNanos) / subtreeSize;
    }

    /** Returns the link's weighted cost, which counts once per subtree and in addition to the delay from the root. */
    long linkCostNanos(long rttNanos) {
        return (long) (linkWeight * rttNanos / 2);
    }
}
