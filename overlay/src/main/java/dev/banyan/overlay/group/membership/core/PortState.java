package dev.banyan.overlay.group.membership.core;

/** The result of a plain connection attempt to a control port. */
public enum PortState {
    /** Something listens there. */
    OPEN,
    /** Nothing listens there. */
    CLOSED,
    /** The host name does not resolve or leads to no machine, which a stale DNS cache also causes; or a proxy has closed the connection. */
    UNCERTAIN
}
