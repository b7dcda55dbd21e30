package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.core.TreeBacklog;
import dev.banyan.overlay.net.baseline.Baseline;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.route.Router;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One tree link, from its dial or acceptance until it closes. Frames that are sent before it opens wait in a small
 * queue, and are dropped if that is full. The queue suffices because the core sends only a few frames to a new child.
 * As a {@link LinkListener}, it turns the link's events into messages to the {@link StreamingActor}, which then calls the
 * {@code on} methods. Confined to the group's event loop.
 */
final class TreePort implements LinkListener, TreeBacklog.Wire, Router.Wire {
    private static final int FRAMES_BEFORE_OPEN_MAX = 64;

    private final TreePorts owner;
    private final int linkNumber;
    private final List<TreeFrames.Encoded> framesBeforeOpen = new ArrayList<>();
    private final TreeBacklog backlog = new TreeBacklog(this);
    private @Nullable Link link;
    private long keepAliveNanos;
    private boolean hasReceivedFrame;
    /** Whether this node has closed the link during a batch, typically for an invalid frame. The rest is then dropped. */
    private boolean hasFaulted;
    /** Null until the link has been closed, by either end. */
    private @Nullable String closeReason;

    TreePort(TreePorts owner, int linkNumber) {
        this.owner = owner;
        this.linkNumber = linkNumber;
    }

    /** The queue through which transfer and state messages are sent, under back-pressure. */
    TreeBacklog backlog() {
        return backlog;
    }

    @Override
    public boolean isWritable() {
        return link == null || link.writable();
    }

    @Override
    public void write(TransferMessage message) {
        owner.frames().encode(message).ifPresent(this::send);
    }

    @Override
    public void write(StateMessage message) {
        owner.frames().encode(message).ifPresent(this::send);
    }

    @Override
    public void write(byte[] packet) {
        if (link != null) {
            send(link, new TreeFrames.Encoded(TreeFrames.PACKET, packet));
        }
    }

    void send(TreeFrames.Encoded frame) {
        if (link != null) {
            send(link, frame);
        } else if (framesBeforeOpen.size() < FRAMES_BEFORE_OPEN_MAX) {
            framesBeforeOpen.add(frame);
        }
    }

    private static void send(Link openLink, TreeFrames.Encoded frame) {
        ByteBuf bytes = Unpooled.wrappedBuffer(frame.payload());
        openLink.send(frame.type(), bytes);
        bytes.release();
    }

    /** Relays a frame of another member, or drops it if the link is not writable. */
    void relay(TreeFrames.Encoded frame) {
        if (link != null && link.writable()) {
            send(link, frame);
        }
    }

    /** See {@link Link#setKeepAlive}. */
    void setKeepAliveInterval(long nanos) {
        keepAliveNanos = nanos;
        if (link != null) {
            link.setKeepAlive(nanos);
        }
    }

    boolean isConnectedTo(NodeId peer) {
        return link != null && link.peer().equals(peer);
    }

    /** Closes the link in an orderly way. The core receives no event for this. */
    void close(String reason) {
        backlog.flush();
        closeReason = reason;
        framesBeforeOpen.clear();
        if (link != null) {
            link.close(reason);
        }
    }

    /** Drops the link as if this process had died. The core receives no event for this. */
    void abort() {
        closeReason = "this incarnation of the node has ended";
        framesBeforeOpen.clear();
        if (link != null) {
            link.abort();
        }
    }

    // ---- from the link to the actor

    @Override
    public Optional<EventLoop> loop() {
        return Optional.of(owner.actor().loop());
    }

    @Override
    public void opened(Link opened) {
        owner.endBatch();
        owner.actor().tell(new GroupMessage.LinkOpened(this, opened));
    }

    @Override
    public void received(Link from, Frame frame) {
        if (owner.group().isOver()) {
            // The actor may have stopped, and have released the open batch.
            frame.release();
        } else {
            owner.collect(new GroupMessage.FramesReceived.Arrival(this, from, frame));
        }
    }

    @Override
    public void drained(Link drained) {
        if (owner.live().isFlushing(linkNumber)
                && backlog.isEmpty()
                && !owner.router().hasQueued(linkNumber)) {
            return;
        }
        // The flush at the end of a turn calls this. Sending more in that turn would keep the loop from its sockets.
        owner.group().runWithoutActor(() -> owner.actor().tell(new GroupMessage.LinkDrained(this)));
    }

    @Override
    public void suspected(Link suspect) {
        owner.group().submit((core, now) -> core.linkSuspected(now, linkNumber, true));
    }

    @Override
    public void recovered(Link recovered) {
        owner.group().submit((core, now) -> core.linkSuspected(now, linkNumber, false));
    }

    @Override
    public void rttMeasured(Link measured, long sampleNanos) {
        long rtt = measured.rttNanos().orElse(sampleNanos);
        owner.group().submit((core, now) -> core.rttMeasured(now, linkNumber, rtt));
    }

    /** Can be called outside the event loop, if a dial has failed. */
    @Override
    public void closed(LinkEnd end) {
        if (owner.actor().loop().inEventLoop() && owner.isProcessingBatch()) {
            hasFaulted = true;
        }
        owner.actor().tell(new GroupMessage.LinkClosed(this, end));
    }

    // ---- in the actor

    void onOpened(Link opened) {
        if (closeReason != null) {
            opened.close(closeReason);
            return;
        }
        link = opened;
        owner.router().linkOpened(linkNumber, opened.peer(), this);
        framesBeforeOpen.forEach(frame -> send(opened, frame));
        framesBeforeOpen.clear();
        if (keepAliveNanos > 0) {
            opened.setKeepAlive(keepAliveNanos);
        }
        owner.opened(linkNumber, opened);
    }

    void onFrame(Link from, Frame frame) {
        if (closeReason != null || hasFaulted) {
            // The core has forgotten this link or is about to, and may have a new one to the same peer.
            frame.release();
            return;
        }
        if (!hasReceivedFrame) {
            hasReceivedFrame = true;
            // Refuse a peer older than 0.3.0. Since that release, the first frame is the router's greeting, a PACKET.
            if (Baseline.needsTest(from.version()) && frame.type() != TreeFrames.PACKET) {
                frame.release();
                Baseline.refuse(from);
                return;
            }
        }
        if (owner.live().received(linkNumber, frame)) {
            return;
        }
        byte[] bytes = ByteBufUtil.getBytes(frame.payload());
        frame.release();
        try {
            if (!owner.received(linkNumber, frame.type(), bytes)) {
                from.countIgnoredMessage();
            }
        } catch (IOException e) {
            from.closeWithError(LinkReason.MALFORMED_FRAME, "tree link of " + from.peer() + ": " + e.getMessage());
        }
    }

    void onDrained() {
        if (closeReason == null && !owner.group().isOver()) {
            // Packets and the backlog get a share before the topics and the rest after them, so that none starves.
            owner.router().linkWritable(linkNumber);
            backlog.writeNext();
            owner.live().linkDrained(linkNumber);
            owner.router().resume(linkNumber);
            backlog.resume();
        }
    }

    void onClosed(LinkEnd end) {
        framesBeforeOpen.clear();
        if (closeReason == null) {
            closeReason = end.cause();
            owner.closed(linkNumber, end);
        }
    }
}
