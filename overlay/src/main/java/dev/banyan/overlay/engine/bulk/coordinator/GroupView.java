package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/** Answers a {@link TransferCoordinator}'s queries about its group, while one of the coordinator's methods is running. */
public interface GroupView {

    /** Returns the child whose subtree contains the member; empty if the member is not below this node. */
    Optional<NodeId> childTowards(NodeId member);

    /**
     * Returns the number of descendants that have lost their path to this node, but are still listed in its subtree for
     * a grace period.
     */
    int disconnectedDescendantCount();

    /**
     * Returns a member's site; empty if it is unknown. Members that run an earlier Banyan release report no site, so
     * their site is taken from their configured node labels.
     */
    Optional<Site> siteOf(NodeId member);

    /**
     * Returns the other core nodes that the cluster lists, but that may be in a separate tree: those that are
     * {@link Presence#JOINING}, and those that have appeared since the list was last unchanged for 10 s.
     */
    List<NodeId> possiblyDetachedMembers();

    Presence presenceOf(NodeId member);

    /**
     * The state of a core node, according to the cluster's membership list and the table of members that the group
     * replicates along its tree.
     */
    enum Presence {
        /** The cluster lists the node, but this node's copy of the table has no entry for it yet. */
        JOINING,
        /**
         * The cluster lists the node, and it is not known to have departed. The table has an entry for it, or this node
         * has no copy of the table yet.
         */
        JOINED,
        /** The node has left or failed. */
        DEPARTED
    }
}
