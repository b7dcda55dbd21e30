package dev.banyan.overlay.topic;

/** Whether this node has met another member of its group. Until it has, nobody can have received its messages. */
public enum GroupContact {
    /** The node has met another member, or has no seed but itself. */
    ESTABLISHED,
    /** The node has founded a cluster because none of its seeds responded, and is its only member. */
    ALONE,
    /** The node is still looking for another member, or is still discovering the topic stores at its first parent. */
    AWAITED,
    /** The node has left the group without having met another member. */
    MISSED
}
