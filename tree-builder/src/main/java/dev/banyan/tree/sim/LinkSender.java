package dev.banyan.tree.sim;

import dev.banyan.tree.sim.SimLinkEnd.SizedMessage;
import dev.banyan.tree.sim.SimLinkEnd.State;

/** Moves messages from the send buffers of links to the network, within their windows and the rate limits. */
final class LinkSender {
    /** A link stops sending while its data would wait longer than this for the peer's downlink. */
    private static final long DOWNLINK_QUEUE_NANOS = 50_000_000;

    final Downlinks downlinks = new Downlinks();
    private final Timeline timeline;
    private final Network network;
    private final SimMetrics metrics;
    private final Uplinks uplinks;
    private final SimSettings.LinkBuffers buffers;

    LinkSender(Timeline timeline, Network network, SimSettings settings, SimMetrics metrics, Uplinks uplinks) {
        this.timeline = timeline;
        this.network = network;
        this.metrics = metrics;
        this.uplinks = uplinks;
        this.buffers = settings.linkBuffers();
    }

    /** Appends a message to the link's send buffer. {@link #flush} sends it. */
    void write(SimLinkEnd end, Object message, int bytes) {
        end.unsent.add(new SizedMessage(message, bytes));
        if (!end.needsFlush) {
            end.needsFlush = true;
            end.node.endsToFlush.add(end);
        }
    }

    /** Starts sending on all links that the node's process has written to while handling its current event. */
    void flush(NodeState node) {
        for (int i = 0; i < node.endsToFlush.size(); i++) {
            SimLinkEnd end = node.endsToFlush.get(i);
            end.needsFlush = false;
            pump(end);
        }
        node.endsToFlush.clear();
    }

    /** Restarts sending on a stalled link. */
    void resume(SimLinkEnd end) {
        end.resumeScheduled = false;
        end.stalled = false;
        pump(end);
    }

    /** Called when the rate-limited uplink has sent the message at the head of this link's send buffer. */
    void sentByUplink(SimLinkEnd end) {
        end.waitsForUplink = false;
        if (!end.unsent.isEmpty()) {
            sendFirst(end);
            pump(end);
        }
    }

    /**
     * Sends messages until the buffer is empty, the next message must wait for the uplink, or the link stalls. A link
     * stalls if its window is full or the peer's downlink is congested.
     */
    private void pump(SimLinkEnd end) {
        while (!end.waitsForUplink && !end.stalled) {
            SizedMessage first = end.unsent.peek();
            if (first == null) {
                return;
            }
            boolean isControlFrame = first.message() instanceof LinkFrame;
            long inFlight = end.peer().inFlightBytes;
            if (!isControlFrame && inFlight > 0 && inFlight + first.bytes() > buffers.windowBytes()) {
                end.stalled = true;
            } else if (isControlFrame
                    || first.bytes() <= buffers.expressBytes()
                    || uplinks.isUnlimited(end.node.index)) {
                sendFirst(end);
            } else {
                end.waitsForUplink = true;
                uplinks.enqueue(end);
            }
        }
    }

    private void sendFirst(SimLinkEnd end) {
        SizedMessage first = end.unsent.remove();
        NodeState node = end.node;
        SimLinkEnd peer = end.peer();
        Object message = first.message();
        if (message instanceof LinkFrame frame) {
            countHandshakeFrame(node.index, frame, first.bytes());
            if (end.state == State.LINGERING) {
                end.closeNow();
            }
        } else {
            metrics.linkSent(node.index, message, first.bytes());
            end.bufferedBytes -= first.bytes();
            node.sendBufferedBytes -= first.bytes();
            long lowWater = buffers.lowWaterBytes();
            if (!end.drainScheduled && end.estimatedUnsentBytes > lowWater && end.bufferedBytes <= lowWater) {
                end.drainScheduled = true;
                timeline.schedule(timeline.nowNanos(), EventKind.LINK_DRAINED, node.index, 0, end, null);
            }
        }
        if (!peer.isCut && peer.state != State.CLOSED) {
            long now = timeline.nowNanos();
            long downlinkStartNanos = first.bytes() <= buffers.expressBytes()
                    ? now
                    : downlinks.enqueue(end.peerNodeIndex, first.bytes(), now);
            scheduleArrival(peer, downlinkStartNanos, message, first.bytes());
            if (downlinkStartNanos - now > DOWNLINK_QUEUE_NANOS) {
                end.stalled = true;
                end.resumeScheduled = true;
                timeline.schedule(
                        downlinkStartNanos - DOWNLINK_QUEUE_NANOS, EventKind.LINK_RESUME, node.index, 0, end, null);
            }
        }
    }

    private void countHandshakeFrame(int node, LinkFrame frame, int bytes) {
        if (frame instanceof LinkFrame.Welcome welcome) {
            metrics.linkSent(node, welcome.welcome(), bytes);
        } else if (frame instanceof LinkFrame.Refusal refusal) {
            metrics.linkSent(node, refusal.reason(), bytes);
        }
    }

    /** Schedules the arrival of a message at a link end, after all messages that are already in flight to that end. */
    void scheduleArrival(SimLinkEnd to, long departureNanos, Object message, int bytes) {
        long arrival = network.linkArrival(departureNanos, to.peerNodeIndex, to.node.index);
        to.lastArrivalNanos = Math.max(to.lastArrivalNanos, arrival);
        if (!(message instanceof LinkFrame)) {
            to.inFlightBytes += bytes;
        }
        timeline.schedule(to.lastArrivalNanos, EventKind.LINK_ARRIVAL, to.node.index, bytes, to, message);
    }
}
