package dev.banyan.tree.sim;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** One end of a simulated link: its state, its send buffer, and the messages in flight to it. */
final class SimLinkEnd {
    /** The connection state of this end. */
    enum State {
        /** This node has dialled, and has no response yet. */
        DIALLING,
        /** The peer has dialled, but its request has not yet reached this node's simulated process. */
        HALF_OPEN,
        /** This node's process has received the request, and has neither accepted nor refused the link. */
        REQUESTED,
        /** The link is established and writable. */
        OPEN,
        /** This node has closed or refused the link, or its dial timed out. Buffered messages are still being sent. */
        LINGERING,
        /** This end is closed, and removed from the node's link table. */
        CLOSED
    }

    /** A message with its size in bytes, while it waits in the send buffer or for a partition to heal. */
    record SizedMessage(Object message, int bytes) {}

    final NodeState node;
    final int peerNodeIndex;
    final long id;
    State state;
    private @Nullable SimLinkEnd peer;

    final ArrayDeque<SizedMessage> unsent = new ArrayDeque<>(4);
    long bufferedBytes;
    /**
     * The unsent bytes as the process would estimate them: the buffer's size at the last {@link SimEvent.LinkDrained},
     * plus the bytes written since.
     */
    long estimatedUnsentBytes;

    boolean drainScheduled;
    /** Whether the first unsent message is waiting for the node's rate-limited uplink, or is being sent over it. */
    boolean waitsForUplink;
    /** Whether sending is paused, because too many bytes are in flight or the peer's downlink is congested. */
    boolean stalled;

    boolean resumeScheduled;
    /** Whether the process has written to this end while handling its current event. */
    boolean needsFlush;

    /** The bytes that are in flight to this end, or have arrived but are not yet handled. */
    long inFlightBytes;
    /** The latest arrival time scheduled for this end. Later messages must not arrive before it. */
    long lastArrivalNanos;
    /** Whether {@link Simulation#cutLink} has cut the link. All further arrivals are dropped. */
    boolean isCut;

    private @Nullable ArrayDeque<SizedMessage> heldByPartition;

    SimLinkEnd(NodeState node, int peerNodeIndex, long id, State state) {
        this.node = node;
        this.peerNodeIndex = peerNodeIndex;
        this.id = id;
        this.state = state;
    }

    static void connect(SimLinkEnd a, SimLinkEnd b) {
        a.peer = b;
        b.peer = a;
    }

    /** Returns the other end; null until the dial has reached the peer. */
    @Nullable
    SimLinkEnd peerOrNull() {
        return peer;
    }

    SimLinkEnd peer() {
        SimLinkEnd result = peer;
        if (result == null) {
            throw new IllegalStateException("link " + id + " of node " + node.index + " has no other end yet");
        }
        return result;
    }

    /** Whether this node's process knows of the link and has not closed it. */
    boolean isKnownToProcess() {
        return state == State.DIALLING || state == State.REQUESTED || state == State.OPEN;
    }

    boolean hasHeldMessages() {
        return heldByPartition != null && !heldByPartition.isEmpty();
    }

    void hold(Object message, int bytes) {
        ArrayDeque<SizedMessage> queue = heldByPartition;
        if (queue == null) {
            queue = new ArrayDeque<>();
            heldByPartition = queue;
        }
        queue.add(new SizedMessage(message, bytes));
    }

    @Nullable
    SizedMessage pollHeld() {
        return heldByPartition == null ? null : heldByPartition.poll();
    }

    void dropUnsent() {
        unsent.clear();
        node.sendBufferedBytes -= bufferedBytes;
        bufferedBytes = 0;
        stalled = false;
    }

    /** Closes this end from any state, and discards its unsent messages and those that a partition has held back. */
    void closeNow() {
        state = State.CLOSED;
        dropUnsent();
        heldByPartition = null;
        node.links.remove(id, this);
    }
}
