package dev.banyan.tree.sim;

/** The kinds of entries in the {@link EventQueue}. */
enum EventKind {
    /** A node's process starts. */
    STARTED,
    DATAGRAM,
    /** A dial reaches the target's machine. The target's process learns of it later, when the hello arrives. */
    DIAL,
    /** A message or a {@link LinkFrame} reaches the far end of a link. */
    LINK_ARRIVAL,
    /** A partition has healed, so the messages that it held back on a link can be delivered. */
    LINK_RELEASE,
    /** Notifies one end of a link that a simulated network fault has closed the link ({@link Simulation#cutLink}). */
    LINK_CUT,
    /** A link's send buffer has drained to its low-water mark. */
    LINK_DRAINED,
    /** A link may resume sending, after it had too many bytes in flight or the peer's downlink was congested. */
    LINK_RESUME,
    DIAL_TIMEOUT,
    /** A node's rate-limited uplink has finished sending one message. */
    UPLINK_SENT,
    /** A process's timer fires. Unlike the other kinds, these events are kept in the {@link WakeQueue}. */
    WAKE,
    /** A scenario's input to one node's process ({@link Simulation#command}). */
    COMMAND,
    /** An action that the test scenario has scheduled, such as injecting a fault or starting a node. */
    ACTION
}
