package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Site;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a place in the tree costs: the delay from the root, and besides it a part of the delay of the place's own link, since
 * short links share few routers with each other. The link is one however many members are below it, so the more they are the
 * less it counts for each. A link between sites adds a fixed amount that outweighs any delay.
 */
final class ParentCost {
    /** The cost of each step of {@link Site#distanceTo}. */
    static final long SITE_STEP_NANOS = 500_000_000;

    private final double linkWeight;
    private final Supplier<Site> site;

    /** @param site this node's current site */
    ParentCost(AttachSettings settings, Supplier<Site> site) {
        this.linkWeight = settings.linkWeight();
        this.site = site;
    }

    /** The cost of a place below a peer, including the cost of its site. */
    long nanos(Position parent, long rttNanos, int subtreeSize) {
        return nanos(parent.delayNanos(), rttNanos, subtreeSize) + ofSiteNanos(parent.site());
    }

    /** What a parent in that site costs this node. */
    long ofSiteNanos(Optional<Site> parent) {
        return parent.isEmpty() ? 0 : SITE_STEP_NANOS * site.get().distanceTo(parent.get());
    }

    /** What a link from a child to a parent costs because of their sites; 0 if either is unknown. */
    static long betweenNanos(Optional<Site> child, Optional<Site> parent) {
        return child.isEmpty() || parent.isEmpty()
                ? 0
                : SITE_STEP_NANOS * child.get().distanceTo(parent.get());
    }

    /** Per member of a subtree of that size, its top included, under a parent with that delay at the end of that round trip. */
    long nanos(long parentDelayNanos, long rttNanos, int subtreeSize) {
        return parentDelayNanos + rttNanos / 2 + ofLinkNanos(rttNanos) / subtreeSize;
    }

    /** What the link costs once, its part of the delay not counted. */
    long ofLinkNanos(long rttNanos) {
        return (long) (linkWeight * rttNanos / 2);
    }
}
