package dev.banyan.tree.sim;

/** An input that the simulator delivers to a {@link SimProcess}. Link ids are local to that process. */
public sealed interface SimEvent {
    /** The process has started. This is always its first event. */
    record Started() implements SimEvent {}

    /** A datagram has arrived. Datagrams can be lost, but not duplicated; those of one sender arrive in order. */
    record Datagram(int from, Object message) implements SimEvent {}

    /**
     * Another node has dialled this node. The process should respond with AcceptLink or RefuseLink before the dial
     * times out.
     *
     * @param link the id that the simulator has assigned to the link at this process; negative, and never reused
     */
    record LinkRequested(long link, int from, Object hello) implements SimEvent {}

    /** The link that this process dialled was accepted and may be written to. */
    record LinkOpened(long link, Object welcome) implements SimEvent {}

    /** The peer has refused this process's dial with RefuseLink. The link is closed. */
    record LinkRefused(long link, Object reason) implements SimEvent {}

    /**
     * A dial has failed, or a link has closed for a reason other than this process's own CloseLink or RefuseLink. The
     * link's id becomes invalid.
     *
     * @param cause the peer's reason, or one of the simulator's reasons: "connection refused", "timeout", "process exited", or
     *     "cut" (an injected network fault)
     * @param processGone whether the peer's process is known to be dead
     */
    record LinkClosed(long link, String cause, boolean processGone) implements SimEvent {}

    /** A message has arrived on an open link. A link delivers all messages in order until it closes. */
    record LinkMessage(long link, Object message) implements SimEvent {}

    /**
     * The link's send buffer has drained to {@link SimSettings.LinkBuffers#lowWaterBytes} bytes or fewer.
     *
     * <p>The event occurs only if the {@code unsentBytes} of the previous such event, plus the bytes written since
     * then, exceed that threshold. A process that tracks this sum, and stops writing when the sum exceeds the
     * threshold, is therefore always notified.
     *
     * @param unsentBytes the bytes that remain in the buffer
     */
    record LinkDrained(long link, long unsentBytes) implements SimEvent {}

    /** The time returned by {@link SimProcess#nextWakeNanos} has been reached. */
    record Wake() implements SimEvent {}

    /** A command from the scenario ({@link Simulation#command}), for example to send a file. */
    record Command(Object command) implements SimEvent {}
}
