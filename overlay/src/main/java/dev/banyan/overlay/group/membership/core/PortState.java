package dev.banyan.overlay.group.membership.core;

/** The result of a plain connection attempt to a control port. */
public enum PortState {
    /** Something listens there. */
    OPEN,
    /** The host has refused the connection, so no process listens there. */
    REFUSED,
    /** The host is given as an IP address, and is unreachable. */
    CLOSED,
    /** Inconclusive: a host name is unknown or unreachable (DNS may be stale), or a proxy closed the connection. */
    UNCERTAIN
}
