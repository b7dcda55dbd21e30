package dev.banyan.tree.attach;

/** The reason for an attach request. It determines which of the parent's slots the requester may use. */
public enum Urgency {
    /** The requester is joining the tree. It has no parent yet, or is coming from a separate tree of the same group. */
    JOIN,
    /** The requester has lost its parent or must leave it. It may also use the slots kept free for such orphans. */
    ORPHAN,
    /** The requester is attached and only wants a better position. */
    MOVE
}
