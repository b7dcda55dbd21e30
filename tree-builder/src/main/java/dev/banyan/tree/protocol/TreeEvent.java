package dev.banyan.tree.protocol;

import java.util.Optional;

/** A change or problem of the tree at this node, for the event log and the components that forward data along it. */
public sealed interface TreeEvent {
    /** Why this node changed its parent, became the root, or lost its path to the root. */
    enum Cause {
        /** First attachment. */
        JOINED,
        /**
         * The link to the old parent closed or became silent. Also the cause if this node becomes the root because the
         * old root's process has ended, or because this node's search timed out and all older members are unresponsive.
         */
        PARENT_LOST,
        /** The root's periodic heartbeat stopped arriving, while the link to the parent still seemed to work. */
        BEACON_LOST,
        /** The parent reported a path from the root that contains this node or exceeds the length limit. */
        CYCLE,
        /**
         * This node moved voluntarily to a position of lower {@linkplain PlaceReason#costNanos cost}. A node that
         * accepts no connections or is behind NAT also moves to a parent with more free slots.
         */
        CLOSER,
        /** The old parent asked this node to give up its slot. */
        DISPLACED,
        /** The old parent asked this node to swap positions with another member. */
        EXCHANGED,
        /** The old parent is leaving the group, or the root is leaving and this node succeeds it. */
        PARENT_LEFT,
        /** This node joined the tree of a higher-ranked root, or replaced a root that it outranks. */
        BETTER_ROOT
    }

    /**
     * This node has a new parent, has become the root, or has found that a parent it considered lost is responding
     * again.
     *
     * @param from the previous parent; empty if there was none
     * @param to empty if this node is the root; equal to {@code from} if the old parent is responding again or was
     *     dialled again
     * @param rttNanos the round-trip time to the new parent; 0 at the root
     * @param detachedNanos the time without a parent; 0 if the new link was open before the old link closed
     * @param reason the reason for the new position; empty if the old parent is responding again on the same link
     */
    record ParentChanged(
            Optional<NodeId> from,
            Optional<NodeId> to,
            Cause cause,
            long rttNanos,
            long delayToRootNanos,
            long detachedNanos,
            Optional<PlaceReason> reason)
            implements TreeEvent {}

    /** This node has lost its path to the root. Unless it is leaving, it searches for another parent. */
    record Orphaned(NodeId lostParent, Cause cause, String detail) implements TreeEvent {}

    /** A child's link is open. */
    record ChildAttached(NodeId child) implements TreeEvent {}

    /** A child has been removed, because it moved or left, or its link was closed. */
    record ChildDetached(NodeId child, String reason) implements TreeEvent {}

    /**
     * A child has become silent or has recovered. If the silence continues, its link is closed.
     *
     * @param suspected false if the child is responding again
     */
    record ChildSuspected(NodeId child, boolean suspected) implements TreeEvent {}

    /** This node's tree has a new root, which may be this node. */
    record RootChanged(NodeId root) implements TreeEvent {}

    /** This node is now in another site. */
    record SiteChanged(Site site) implements TreeEvent {}

    /** A member has joined this node's subtree, has moved within it, or has changed its {@link Member} record. */
    record MemberAttached(Member member, NodeId parent) implements TreeEvent {}

    /**
     * A member is no longer in this node's subtree. At the root, this means that it is no longer in the tree.
     *
     * @param departure always {@code LOST} unless this node is the root
     */
    record MemberDetached(NodeId member, Departure departure, String reason) implements TreeEvent {}

    /** The reason why a member is no longer in a subtree, as far as it is known. */
    enum Departure {
        /** The member left the group gracefully. */
        LEFT,
        /** The member's process has ended. */
        GONE,
        /** The member has no path to the root through this node. It may still be running and find another path. */
        LOST
    }

    /**
     * A contact uses a different tree builder, so the two cannot discover each other. Emitted once per contact.
     *
     * @param own the {@code banyan.tree.protocol} of this node
     * @param theirs the protocol of the peer, inferred from its messages
     */
    record ForeignBuilder(NodeId peer, String own, String theirs) implements TreeEvent {}

    /**
     * The group exceeds the member limit of its builder. The builder does not know some members, so the tree may be
     * suboptimal. Not emitted again until the group has been below the limit.
     *
     * @param refused the member that exceeded the limit, possibly this node
     * @param limit the maximum number of members
     */
    record GroupOutgrewBuilder(NodeId refused, int limit) implements TreeEvent {}

    /**
     * This edge node has been searching for a parent for at least 30 seconds, and continues to search. The threshold is
     * 10 seconds if the node accepts no connections and {@code fullMembers} is positive. Emitted once for each search.
     *
     * @param fullMembers the number of members that responded without a free slot in the search's last pass over its
     *     candidates
     */
    record SearchStalled(NodeId node, int fullMembers) implements TreeEvent {}

    /**
     * Members repeatedly failed to connect to this edge node. The node no longer accepts children, and ranks last in
     * the root election.
     */
    record FoundUnreachable(NodeId node) implements TreeEvent {}

    /** This node has left the group and closed its links, after its children moved or the timeout expired. */
    record Left() implements TreeEvent {}
}
