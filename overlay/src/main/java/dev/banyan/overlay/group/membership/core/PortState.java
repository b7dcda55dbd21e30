package dev.banyan.overlay.group.membership.core;

/** The result of a plain connection attempt to a control port. */
public enum PortState {
    /** Something listens there. */
    OPEN,
    /** Nothing listens there. */
    CLOSED,
    /** Inconclusive: the host is unknown or unreachable (DNS may be stale), or a proxy closed the connection. */
    UNCERTAIN
}
