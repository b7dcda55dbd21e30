package dev.banyan.tree.sim;

/**
 * An action that a {@link SimProcess} requests from the simulator. Sizes are bytes on the wire, from 0 to
 * {@link #MAX_BYTES}. Using a link that is not in the required state is a bug in the process, and ends the run with a
 * {@link SimViolation}.
 */
public sealed interface SimEffect {
    /** The largest size of one message, in bytes. */
    int MAX_BYTES = 1 << 30;

    /**
     * Sends a datagram at most once, without a rate limit. It is lost if the recipient is not running or a partition
     * separates the nodes, and otherwise with the probability {@link SimSettings#datagramLoss}.
     */
    record SendDatagram(int to, Object message, int bytes) implements SimEffect {}

    /**
     * Dials a link, with {@code hello} as the handshake. The result is a LinkOpened, LinkRefused or LinkClosed event.
     *
     * @param link the link's id at this process; positive, and never used before by this process
     */
    record OpenLink(long link, int to, Object hello, int bytes) implements SimEffect {}

    /** Accepts a {@link SimEvent.LinkRequested}. The process may write to the link from now on. */
    record AcceptLink(long link, Object welcome, int bytes) implements SimEffect {}

    /** Refuses a link that a peer has requested. The link's id becomes invalid. */
    record RefuseLink(long link, Object reason, int bytes) implements SimEffect {}

    /** Writes to an open link. Overflowing the send buffer is a violation; the process must wait for LinkDrained. */
    record SendOnLink(long link, Object message, int bytes) implements SimEffect {}

    /**
     * Updates the metrics from now on as if the process sent and received this message at a constant rate, without
     * simulating the messages. The rate replaces the process's previous rate, and applies until the process ends.
     *
     * @param perSecond messages per second; 0 or more
     */
    record SendSteadily(Object message, int bytes, double perSecond) implements SimEffect {}

    /**
     * Closes a dialled, requested or open link once its buffered messages have been sent. This process receives no
     * further events for the link. Has no effect if the link is already closed.
     */
    record CloseLink(long link, String reason) implements SimEffect {}
}
