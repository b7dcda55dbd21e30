package dev.banyan.tree.sim;

import dev.banyan.tree.sim.SimLinkEnd.SizedMessage;
import dev.banyan.tree.sim.SimLinkEnd.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of links: the dial, the handshake, ordered messages, the close, and the effects of faults.
 *
 * <p>As in TCP, a dial costs one round trip before the hello is sent. If a process is dead, its machine refuses dials
 * and resets the process's links. If a process is frozen or behind a partition, its peers get no such notification.
 */
final class Links {
    /** TCP's initial timeout for retransmitting a SYN (RFC 6298). */
    private static final long DIAL_RETRY_NANOS = 1_000_000_000L;

    private final Timeline timeline;
    private final Network network;
    private final SimMetrics metrics;
    private final LinkSender sender;
    private final Kernel kernel;
    private final long dialTimeoutNanos;
    private final SimSettings.LinkBuffers buffers;
    private List<SimLinkEnd> endsWithHeldMessages = new ArrayList<>();

    Links(
            Timeline timeline,
            Network network,
            SimSettings settings,
            SimMetrics metrics,
            LinkSender sender,
            Kernel kernel) {
        this.timeline = timeline;
        this.network = network;
        this.metrics = metrics;
        this.sender = sender;
        this.kernel = kernel;
        this.dialTimeoutNanos = settings.dialTimeout().toNanos();
        this.buffers = settings.linkBuffers();
    }

    // Actions that processes request

    void open(NodeState node, SimEffect.OpenLink effect) {
        if (effect.link() <= 0 || node.links.get(effect.link()) != null) {
            throw kernel.misuse(node, "dials with link id " + effect.link() + ", which is not positive or in use");
        }
        if (effect.to() == node.index || effect.to() < 0) {
            throw kernel.misuse(node, "dials node " + effect.to() + ", which is itself or does not exist");
        }
        requireSize(node, effect.bytes(), effect.link());
        SimLinkEnd end = new SimLinkEnd(node, effect.to(), effect.link(), State.DIALLING);
        node.links.put(end.id, end);
        long now = timeline.nowNanos();
        timeline.schedule(
                now + network.oneWayNanos(node.index, effect.to()),
                EventKind.DIAL,
                effect.to(),
                effect.bytes(),
                end,
                effect.hello());
        timeline.schedule(now + dialTimeoutNanos, EventKind.DIAL_TIMEOUT, node.index, 0, end, null);
    }

    void accept(NodeState node, SimEffect.AcceptLink effect) {
        SimLinkEnd end = requireEndInState(node, effect.link(), State.REQUESTED, "accepts");
        requireSize(node, effect.bytes(), end.id);
        end.state = State.OPEN;
        sender.write(end, new LinkFrame.Welcome(effect.welcome()), effect.bytes());
    }

    void refuse(NodeState node, SimEffect.RefuseLink effect) {
        SimLinkEnd end = requireEndInState(node, effect.link(), State.REQUESTED, "refuses");
        requireSize(node, effect.bytes(), end.id);
        end.state = State.LINGERING;
        sender.write(end, new LinkFrame.Refusal(effect.reason()), effect.bytes());
    }

    void send(NodeState node, SimEffect.SendOnLink effect) {
        SimLinkEnd end = requireEndInState(node, effect.link(), State.OPEN, "writes to");
        int bytes = effect.bytes();
        requireSize(node, bytes, end.id);
        if (end.bufferedBytes + bytes > buffers.sendBytes()) {
            throw kernel.misuse(
                    node,
                    "writes " + bytes + " bytes to link " + end.id + " to node " + end.peerNodeIndex
                            + ", whose send buffer of " + buffers.sendBytes() + " bytes holds " + end.bufferedBytes
                            + "; it must wait for LinkDrained");
        }
        end.bufferedBytes += bytes;
        end.estimatedUnsentBytes += bytes;
        node.sendBufferedBytes += bytes;
        metrics.updateBufferPeak(node.index, node.sendBufferedBytes);
        sender.write(end, effect.message(), bytes);
    }

    void close(NodeState node, SimEffect.CloseLink effect) {
        SimLinkEnd end = node.links.get(effect.link());
        if (end != null && end.isKnownToProcess()) {
            closeGracefully(end, effect.reason());
        }
    }

    // Arrivals

    /**
     * Handles a dial that has reached the target's machine. As in TCP, the connection is established without involving
     * the target's process. The dial is retried if a partition blocks it, and refused if the target is not running.
     */
    void dialArrived(SimLinkEnd dialler, @Nullable NodeState target, Object hello, int bytes) {
        if (dialler.state != State.DIALLING || dialler.isCut) {
            return;
        }
        int from = dialler.node.index;
        int to = dialler.peerNodeIndex;
        long now = timeline.nowNanos();
        if (network.isBlocked(from, to)) {
            timeline.schedule(now + DIAL_RETRY_NANOS, EventKind.DIAL, to, bytes, dialler, hello);
            return;
        }
        long replyArrivalNanos = now + network.oneWayNanos(to, from);
        if (target == null || !target.alive) {
            LinkFrame.Fin refused = new LinkFrame.Fin("connection refused", true);
            timeline.schedule(replyArrivalNanos, EventKind.LINK_ARRIVAL, from, 0, dialler, refused);
            return;
        }
        SimLinkEnd end = new SimLinkEnd(target, from, target.nextInboundLinkId--, State.HALF_OPEN);
        SimLinkEnd.connect(dialler, end);
        target.links.put(end.id, end);
        metrics.linkSent(from, hello, bytes);
        sender.scheduleArrival(end, replyArrivalNanos, new LinkFrame.Hello(hello), bytes);
    }

    void dialTimedOut(SimLinkEnd end) {
        if (end.state == State.DIALLING && !end.isCut) {
            closeGracefully(end, "timeout");
            sender.flush(end.node);
            kernel.deliver(end.node, new SimEvent.LinkClosed(end.id, "timeout", false));
        }
    }

    /**
     * Returns whether an arriving message can be delivered now. If a partition blocks the link, or earlier messages are
     * still held back, the message is queued behind them. If the receiving end is closed or {@linkplain #cut cut}, the
     * message is dropped.
     */
    boolean admitOrHold(SimLinkEnd end, Object message, int bytes) {
        if (end.isCut || end.state == State.CLOSED) {
            return false;
        }
        if (end.hasHeldMessages() || network.isBlocked(end.peerNodeIndex, end.node.index)) {
            if (!end.hasHeldMessages()) {
                endsWithHeldMessages.add(end);
            }
            end.hold(message, bytes);
            return false;
        }
        return true;
    }

    /** Delivers a process's message, or a frame that opens, refuses or closes the link, to one end of a link. */
    void arrived(SimLinkEnd end, Object message, int bytes) {
        if (end.isCut || end.state == State.CLOSED) {
            return;
        }
        if (message instanceof LinkFrame frame) {
            frameArrived(end, frame, bytes);
            return;
        }
        end.inFlightBytes -= bytes;
        SimLinkEnd sendingEnd = end.peer();
        if (sendingEnd.stalled && !sendingEnd.resumeScheduled) {
            sendingEnd.resumeScheduled = true;
            long at = timeline.nowNanos() + network.oneWayNanos(end.node.index, end.peerNodeIndex);
            timeline.schedule(at, EventKind.LINK_RESUME, end.peerNodeIndex, 0, sendingEnd, null);
        }
        if (end.state == State.OPEN) {
            metrics.linkReceived(end.node.index, message, bytes);
            kernel.deliver(end.node, new SimEvent.LinkMessage(end.id, message));
        }
    }

    private void frameArrived(SimLinkEnd end, LinkFrame frame, int bytes) {
        NodeState node = end.node;
        if (frame instanceof LinkFrame.Fin fin) {
            boolean known = end.isKnownToProcess();
            end.closeNow();
            if (known) {
                kernel.deliver(node, new SimEvent.LinkClosed(end.id, fin.cause(), fin.processGone()));
            }
        } else if (frame instanceof LinkFrame.Hello hello && end.state == State.HALF_OPEN) {
            end.state = State.REQUESTED;
            metrics.linkReceived(node.index, hello.hello(), bytes);
            kernel.deliver(node, new SimEvent.LinkRequested(end.id, end.peerNodeIndex, hello.hello()));
        } else if (frame instanceof LinkFrame.Welcome welcome && end.state == State.DIALLING) {
            end.state = State.OPEN;
            metrics.linkReceived(node.index, welcome.welcome(), bytes);
            kernel.deliver(node, new SimEvent.LinkOpened(end.id, welcome.welcome()));
        } else if (frame instanceof LinkFrame.Refusal refusal) {
            boolean wasDialling = end.state == State.DIALLING;
            end.closeNow();
            if (wasDialling) {
                metrics.linkReceived(node.index, refusal.reason(), bytes);
                kernel.deliver(node, new SimEvent.LinkRefused(end.id, refusal.reason()));
            }
        }
    }

    /** Notifies the process that the link's send buffer has drained. */
    void drained(SimLinkEnd end) {
        end.drainScheduled = false;
        if (end.state == State.OPEN) {
            end.estimatedUnsentBytes = end.bufferedBytes;
            kernel.deliver(end.node, new SimEvent.LinkDrained(end.id, end.bufferedBytes));
        }
    }

    // Faults

    /** Resets all links of a crashed process, as its operating system would. */
    void crash(NodeState node) {
        for (SimLinkEnd end : List.copyOf(node.links.values())) {
            SimLinkEnd peer = end.peerOrNull();
            end.closeNow();
            if (peer != null && !peer.isCut && peer.state != State.CLOSED) {
                sender.scheduleArrival(peer, timeline.nowNanos(), new LinkFrame.Fin("process exited", true), 0);
            }
        }
    }

    /** Closes both ends of all links between two nodes. Messages in flight are lost. */
    void cut(NodeState node, int other) {
        for (SimLinkEnd end : List.copyOf(node.links.values())) {
            if (end.peerNodeIndex == other) {
                SimLinkEnd peer = end.peerOrNull();
                cutEnd(end);
                if (peer != null) {
                    cutEnd(peer);
                }
            }
        }
    }

    private void cutEnd(SimLinkEnd end) {
        end.isCut = true;
        end.inFlightBytes = 0;
        if (end.isKnownToProcess()) {
            end.dropUnsent();
            timeline.schedule(timeline.nowNanos(), EventKind.LINK_CUT, end.node.index, 0, end, null);
        } else {
            end.closeNow();
        }
    }

    /** Notifies the process that its link has been {@linkplain #cut cut}, and closes this end. */
    void cutArrived(SimLinkEnd end) {
        if (end.isKnownToProcess()) {
            end.closeNow();
            kernel.deliver(end.node, new SimEvent.LinkClosed(end.id, "cut", false));
        }
    }

    /** Releases the held messages of all links that are no longer partitioned. They arrive after the one-way delay. */
    void healed() {
        List<SimLinkEnd> stillBlocked = new ArrayList<>();
        for (SimLinkEnd end : endsWithHeldMessages) {
            if (network.isBlocked(end.peerNodeIndex, end.node.index)) {
                stillBlocked.add(end);
            } else if (end.hasHeldMessages()) {
                long at = timeline.nowNanos() + network.oneWayNanos(end.peerNodeIndex, end.node.index);
                timeline.schedule(at, EventKind.LINK_RELEASE, end.node.index, 0, end, null);
            }
        }
        endsWithHeldMessages = stillBlocked;
    }

    /** Removes and returns the next held message; null if there is none, or if the link is partitioned again. */
    @Nullable
    SizedMessage nextReleased(SimLinkEnd end) {
        if (network.isBlocked(end.peerNodeIndex, end.node.index)) {
            if (end.hasHeldMessages()) {
                endsWithHeldMessages.add(end);
            }
            return null;
        }
        return end.pollHeld();
    }

    private void closeGracefully(SimLinkEnd end, String reason) {
        if (end.peerOrNull() == null) {
            end.closeNow();
            return;
        }
        end.state = State.LINGERING;
        sender.write(end, new LinkFrame.Fin(reason, false), 0);
    }

    private void requireSize(NodeState node, int bytes, long link) {
        if (bytes < 0 || bytes > SimEffect.MAX_BYTES) {
            throw kernel.misuse(node, "sends a message of " + bytes + " bytes on link " + link);
        }
    }

    private SimLinkEnd requireEndInState(NodeState node, long link, State state, String verb) {
        SimLinkEnd end = node.links.get(link);
        if (end == null || end.state != state) {
            throw kernel.misuse(
                    node,
                    verb + " link " + link + ", which is " + (end == null ? "gone or unknown" : end.state)
                            + " instead of " + state);
        }
        return end;
    }
}
