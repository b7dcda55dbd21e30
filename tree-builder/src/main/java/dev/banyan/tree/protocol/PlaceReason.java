package dev.banyan.tree.protocol;

import java.util.List;
import java.util.Optional;

/**
 * Why a node has its place in the tree, written down by the code that decided when it did. The round trip to the parent and the delay from
 * the root are in the {@link TreeEvent.ParentChanged} that tells of the place.
 *
 * @param basis what spoke for the place
 * @param other whom the basis names: the child whose place it took, or the root that it ranks above; else empty
 * @param costNanos what the place costs each member of the subtree: the delay from the root and a part of the last link's; 0 at a root
 * @param turnedDown who was weighed and did not become the parent, the cheapest first; at most {@value #TURNED_DOWN_MAX}
 */
public record PlaceReason(Basis basis, Optional<NodeId> other, long costNanos, List<Option> turnedDown) {
    /** Most alternatives that are remembered. */
    public static final int TURNED_DOWN_MAX = 8;

    public PlaceReason {
        turnedDown = List.copyOf(turnedDown);
    }

    /** A place that nobody was weighed against. */
    public PlaceReason(Basis basis, Optional<NodeId> other) {
        this(basis, other, 0, List.of());
    }

    /** The same with what the place has turned out to cost. */
    public PlaceReason withCost(long nanos) {
        return new PlaceReason(basis, other, nanos, turnedDown);
    }

    /** What spoke for a place. */
    public enum Basis {
        /** Of those with a free slot the parent cost least. */
        LEAST_COST,
        /** The parent cost least; it had been full, but had a free slot when it was asked. */
        FREED,
        /** The place of one of the parent's children, which moves below this node: both subtrees together gain. */
        TOOK_OVER,
        /** The place of one of the parent's children, which gets the one that this node leaves: both subtrees together gain. */
        EXCHANGED,
        /** Somebody had named the parent, so it was asked first: the cause of the change tells who. */
        ADVISED,
        /** This node is root: it knew no older member when it joined. */
        FOUNDED,
        /** This node is root: it was the successor of the last one. */
        HEIR,
        /** This node is root: it ranks above the other one. */
        RANK,
        /** This node is root: the tree had none for long, and no older member answered. */
        OLDEST,
        /** This node only dials out, and chose at random among the nearby members with a free slot for such nodes. */
        SPREAD
    }

    /** What spoke against a possible parent. */
    public enum Verdict {
        /** It was the parent, and another one is enough better. */
        FORMER,
        /** It had a free slot, and costs more. */
        COSTS_MORE,
        /** It had no free slot. */
        FULL,
        /** It does not save enough for a move. */
        TOO_LITTLE_GAIN,
        /** It had refused, or was silent when it was asked. */
        REFUSED,
        /** It is below this node, or about to be. */
        BELOW,
        /** It follows a root that ranks below this node. */
        WORSE_ROOT,
        /** It had no way to the root itself, or the way to it was not measured. */
        NOT_ATTACHED
    }

    /**
     * A possible parent.
     *
     * @param rttNanos round trip to it; 0 if unknown
     * @param delayNanos from the root to this node by way of it
     * @param costNanos as {@link PlaceReason#costNanos}
     */
    public record Option(NodeId node, Verdict verdict, long rttNanos, long delayNanos, long costNanos) {}
}
