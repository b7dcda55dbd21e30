package dev.banyan.tree.protocol;

import java.util.List;
import java.util.Optional;

/**
 * The reason for a node's position in the tree, recorded when the position was chosen. The accompanying
 * {@link TreeEvent.ParentChanged} has the round-trip time to the parent and the delay from the root.
 *
 * @param basis the deciding factor
 * @param other the node that the basis refers to: the displaced child or the outranked root; otherwise empty
 * @param costNanos the cost of the position, as the package {@code attach} defines it; 0 at a root
 * @param turnedDown at most {@value #TURNED_DOWN_MAX} candidate parents that were considered and rejected, cheapest
 *     first. Candidates with the verdict {@link Verdict#NOT_ATTACHED} or {@link Verdict#WORSE_ROOT} come last.
 */
public record PlaceReason(Basis basis, Optional<NodeId> other, long costNanos, List<Option> turnedDown) {
    /** The maximum number of rejected candidates that are recorded. */
    public static final int TURNED_DOWN_MAX = 8;

    public PlaceReason {
        turnedDown = List.copyOf(turnedDown);
    }

    /** Creates a reason without a cost or rejected candidates. */
    public PlaceReason(Basis basis, Optional<NodeId> other) {
        this(basis, other, 0, List.of());
    }

    /** Returns a copy with the given cost. */
    public PlaceReason withCost(long nanos) {
        return new PlaceReason(basis, other, nanos, turnedDown);
    }

    /** The deciding factor for a position. */
    public enum Basis {
        /** The parent was the cheapest candidate with a free slot. */
        LEAST_COST,
        /**
         * The parent was the cheapest candidate. It was not known to have a free slot, but had one by the time this
         * node's request arrived.
         */
        FREED,
        /**
         * This node displaced a child of the parent, and that child moves below this node. Either the change lowers the
         * total cost of both subtrees, or this node found no other position.
         */
        TOOK_OVER,
        /** This node swapped positions with a child of the parent, which lowers the total cost of both subtrees. */
        EXCHANGED,
        /**
         * This node chose the parent without comparing costs: the failover plan or a redirect named the parent, or it
         * is the old parent, dialled again. The {@link TreeEvent.Cause} states why this node needed a parent.
         */
        ADVISED,
        /** This node is the root, because it knew no older member when it joined. */
        FOUNDED,
        /** This node is the root, because it was the successor of a root that failed or left. */
        HEIR,
        /** This node is the root, because it outranks the previous root. */
        RANK,
        /** This node is the root, because no older member responded to its search within the timeout {@code claim-after}. */
        OLDEST,
        /** This node accepts no connections, and chose at random among nearby members with a free slot for such nodes. */
        SPREAD
    }

    /** The reason why a candidate parent was rejected. */
    public enum Verdict {
        /** The candidate was this node's previous parent, which this node left voluntarily for a better position. */
        FORMER,
        /** The candidate had a free slot, but costs more. */
        COSTS_MORE,
        /** The candidate had no free slot. */
        FULL,
        /** The candidate would not save more than the minimum that a voluntary move requires. */
        TOO_LITTLE_GAIN,
        /** The candidate recently refused or redirected a request, did not respond to it, or could not be dialled. */
        REFUSED,
        /** The candidate is in this node's subtree, or is about to join it. */
        BELOW,
        /** This node was a root, and the candidate's root was unknown or did not outrank this node. */
        WORSE_ROOT,
        /** The candidate had no path to the root, or the round-trip time to the candidate was not measured. */
        NOT_ATTACHED
    }

    /**
     * A rejected candidate parent.
     *
     * @param rttNanos the round-trip time to the candidate; 0 if unknown
     * @param delayNanos the delay from the root to this node through the candidate
     * @param costNanos see {@link PlaceReason#costNanos}
     */
    public record Option(NodeId node, Verdict verdict, long rttNanos, long delayNanos, long costNanos) {}
}
