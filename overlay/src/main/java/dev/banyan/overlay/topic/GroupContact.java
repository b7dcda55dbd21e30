package dev.banyan.overlay.topic;

/** Whether this node has met another member of its group. Until it has, nobody can have received its messages. */
public enum GroupContact {
    /** The node has met another member, or has no seed but itself. */
    ESTABLISHED,
    /** The node has founded a cluster because none of its seeds responded, and is its only member. */
    ALONE,
    /** The node's cluster lists no other member of the group, or the node is an edge node. */
    AWAITED,
    /** The node has not settled in its cluster, cannot reach the listed members, or is still discovering the topic stores. */
    SEARCHING,
    /** The node has left the group without having met another member. */
    MISSED
}
