package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.emulation.FrameTap;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameEncoder;
import dev.banyan.overlay.net.link.frame.FrameRules;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.HandshakeException;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.overlay.net.link.pacing.ReceiveLimit;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Link} for a connection whose handshake is complete: sends frames, passes received frames to the listener, and runs the
 * failure detector. Mutable fields are confined to the link's event loop, unless they are volatile or atomic.
 */
final class OpenLink implements Link, Stage {
    private static final Logger LOG = LoggerFactory.getLogger(LinkService.class);
    /** Up to this payload size, copying the payload behind the frame header is cheaper than queueing two buffers. */
    private static final int COPY_BYTES_MAX = 512;

    /** The result of the handshake. */
    record Negotiated(NodeId peer, LinkKind kind, String group, int version, boolean dialled) {}

    private final LinkRuntime runtime;
    private final Connection connection;
    private final Negotiated negotiated;
    private final LinkListener listener;
    private final FrameRules rules;
    private final Outbound outbound;

    /** Null unless this is a bulk link and the kernel provides {@link TcpInfo} with a count of the sent bytes. */
    private final @Nullable BulkSocket bulkSocket;

    private final LinkLiveness liveness;
    private final boolean bulk;

    /** Null if the node runs no side channel, or if this is neither a tree link nor a mail link. */
    private final @Nullable SideChannel sideChannel;

    private final PeerCounters.Counter peerBytes;
    private final long hardLimitBytes;
    /** The number of unsent bytes. Increased by {@link #send} on any thread, and decreased on the event loop. */
    private final AtomicLong unsent = new AtomicLong();
    /** A copy of the round-trip time for readers on other threads; -1 if unknown. */
    private volatile long rttNanos = -1;

    private volatile boolean ended;
    /** Whether a write has failed. The connection then ends, but only in a later task of the event loop. */
    private volatile boolean writeFailed;

    /** Whether the link has been full since the last call of {@link LinkListener#drained}. */
    private volatile boolean drainedCallbackDue;

    private final Alarm livenessTimer;

    /** Whether this link is counted in {@link LinkRuntime#fullRateLinks}. */
    private boolean fullRate;

    /** Whether this link is counted in {@link LinkRuntime#starvedNeighbours}. */
    private boolean starvedPeer;

    /** Intercepts outgoing frames; null except in tests. Set before the listener is notified of the link. */
    private FrameTap.@Nullable Sink tap;

    private OpenLink(LinkRuntime runtime, Connection connection, Negotiated negotiated, LinkListener listener) {
        this.runtime = runtime;
        this.connection = connection;
        this.negotiated = negotiated;
        this.listener = listener;
        this.bulk = negotiated.kind() instanceof LinkKind.Bulk;
        boolean carriesSideChannel =
                negotiated.kind() instanceof LinkKind.Tree || negotiated.kind() instanceof LinkKind.Mail;
        this.sideChannel = carriesSideChannel ? runtime.sideChannel : null;
        LinkSettings settings = runtime.settings;
        this.rules = FrameRules.open(negotiated.kind(), settings);
        this.outbound = bulk
                ? Outbound.paced(connection.channel(), this::onWritten, pacers(listener), listener.weight())
                : Outbound.direct(connection.channel(), this::onWritten);
        if (bulk) {
            connection
                    .channel()
                    .pipeline()
                    .addFirst(new ReceiveLimit(runtime.downLimit, connection.channel(), listener.weight()));
            connection.tuneForLargeFrames();
        }

        if (negotiated.kind() instanceof LinkKind.Tree) {
            runtime.counters.countTreeLink(connection.channel(), TcpOptions.isOnLan(connection.channel()));
        }
        TcpInfo info = bulk ? TcpOptions.info(connection.channel()) : null;
        this.bulkSocket = info == null || info.sentBytes() == 0
                ? null
                : new BulkSocket(settings, connection.channel(), info, outbound.isLimited(), this::notifyIfDrained);
        if (bulk && bulkSocket == null) {
            settings.congestionControl().ifPresent(name -> TcpOptions.setCongestionControl(connection.channel(), name));
        }
        this.liveness = new LinkLiveness(settings.liveness(), runtime.now());
        this.livenessTimer = new Alarm(connection.loop(), runtime.nanoClock, this::checkLiveness);
        this.peerBytes = connection.attributeBytesTo(negotiated.peer().name());
        this.hardLimitBytes = settings.unsentHardLimit() + (long) settings.dataFrameLimit(bulk) + Frame.HEADER_BYTES;
    }

    private List<Pacer> pacers(LinkListener linkListener) {
        List<Pacer> pacers = new ArrayList<>(linkListener.pacers());
        pacers.add(runtime.upLimit);
        return pacers;
    }

    /** Takes over a connection whose handshake is complete, and notifies the listener. On the event loop. */
    static void open(LinkRuntime runtime, Connection connection, Negotiated negotiated, LinkListener listener) {
        OpenLink link = new OpenLink(runtime, connection, negotiated, listener);
        if (negotiated.kind() instanceof LinkKind.Tree) {
            runtime.tap().ifPresent(link::installTap);
        }
        connection.setStage(link);
        runtime.counters.countOpened();
        runtime.revocationNotice = Optional.empty();
        link.setFullRate(!link.isMail());
        SideChannel sideChannel = link.sideChannel;
        if (sideChannel != null) {
            link.runCallback(() -> sideChannel.opened(link));
        }
        link.runCallback(() -> listener.opened(link));
        if (!link.isMail()) {
            link.checkLiveness();
        }
        // The trusted certificates may have changed during the handshake.
        link.trustChanged();
    }

    /**
     * Closes the link if the peer's certificate is no longer trusted.
     *
     * <p>If the certificate was revoked, the socket is closed at once and the peer is reported as dead, so that nothing
     * waits for the peer to return. If the certificate's CA was removed, the peer usually returns with a newer certificate. The link is
     * then closed gracefully, because the peer would interpret a reset as the death of this process.
     */
    @Override
    public void trustChanged() {
        try {
            if (!ended) {
                connection.requireTrust();
            }
        } catch (HandshakeException e) {
            String detail = String.valueOf(e.getMessage());
            if (e.reason() != LinkReason.REVOKED) {
                fault(e.reason(), detail);
                return;
            }
            runtime.reportFault(negotiated.peer().toString(), e.reason(), detail);
            end(new LinkEnd(e.reason(), "link with " + negotiated.peer() + " closed: " + detail, true));
            outbound.discard();
            connection.closeWithFrame(FrameEncoder.bye(connection.channel().alloc(), e.reason(), detail));
        }
    }

    private void installTap(FrameTap installed) {
        tap = installed.opened(peer().name(), (type, payload) -> {
            ByteBuf buffer = Unpooled.wrappedBuffer(payload);
            sendUntapped(type, buffer);
            buffer.release();
        });
    }

    private boolean isMail() {
        return negotiated.kind() instanceof LinkKind.Mail;
    }

    @Override
    public NodeId peer() {
        return negotiated.peer();
    }

    @Override
    public LinkKind kind() {
        return negotiated.kind();
    }

    @Override
    public String group() {
        return negotiated.group();
    }

    @Override
    public int version() {
        return negotiated.version();
    }

    @Override
    public boolean dialled() {
        return negotiated.dialled();
    }

    @Override
    public String localHost() {
        return hostOf(connection.channel().localAddress());
    }

    @Override
    public String remoteHost() {
        return runtime.emulatedNatAddress(peer().name())
                .orElseGet(() -> hostOf(connection.channel().remoteAddress()));
    }

    private static String hostOf(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? NetUtil.toAddressString(inet.getAddress())
                : "";
    }

    @Override
    public EventLoop loop() {
        return connection.loop();
    }

    @Override
    public boolean writable() {
        if (hasRoom()) {
            return true;
        }
        // The caller will wait for drained(), so request that callback. Test again, because the event loop may have
        // drained the queue just before the request.
        drainedCallbackDue = true;
        return hasRoom();
    }

    private boolean hasRoom() {
        return !ended && !writeFailed && unsent.get() < unsentSoftLimitBytes();
    }

    private long unsentSoftLimitBytes() {
        return bulkSocket == null ? runtime.settings.unsentLimit() : bulkSocket.roomBytes();
    }

    @Override
    public boolean isPathLimited() {
        return !ended && (outbound.waitsForPacer() || (bulkSocket == null ? !writable() : bulkSocket.isPathLimited()));
    }

    @Override
    public boolean isLossLimited() {
        return bulkSocket != null && bulkSocket.isLossLimited();
    }

    @Override
    public long unsentBytes() {
        return unsent.get();
    }

    @Override
    public OptionalLong rttNanos() {
        long rtt = rttNanos;
        return rtt < 0 ? OptionalLong.empty() : OptionalLong.of(rtt);
    }

    @Override
    public String toString() {
        return negotiated.kind() + " with " + negotiated.peer();
    }

    @Override
    public void send(int type, ByteBuf payload) {
        if (tap == null) {
            sendUntapped(type, payload);
        } else {
            tap.send(type, ByteBufUtil.getBytes(payload));
        }
    }

    private void sendUntapped(int type, ByteBuf payload) {
        int payloadBytes = payload.readableBytes();
        requireAllowed(type, payloadBytes);
        long bytes = (long) Frame.HEADER_BYTES + payloadBytes;
        if (tryReserveUnsent(bytes)) {
            ByteBuf duplicate = payload.retainedDuplicate();
            connection.runOnLoop(() -> enqueue(type, duplicate, bytes), () -> drop(List.of(duplicate), bytes));
        }
    }

    @Override
    public void send(int type, ByteBuf head, List<ByteBuf> rest) {
        if (tap != null) {
            ByteBuf whole = Unpooled.wrappedBuffer(head, Unpooled.wrappedBuffer(rest.toArray(ByteBuf[]::new)));
            send(type, whole);
            whole.release();
            return;
        }
        int payloadBytes = head.readableBytes();
        for (ByteBuf part : rest) {
            payloadBytes += part.readableBytes();
        }
        long bytes = (long) Frame.HEADER_BYTES + payloadBytes;
        boolean admitted = false;
        try {
            requireAllowed(type, payloadBytes);
            requireRoomForHeader(head);
            admitted = tryReserveUnsent(bytes);
        } finally {
            if (!admitted) {
                head.release();
                rest.forEach(ByteBuf::release);
            }
        }
        if (admitted) {
            int total = payloadBytes;
            connection.runOnLoop(() -> enqueue(type, total, head, rest, bytes), () -> {
                head.release();
                drop(rest, bytes);
            });
        }
    }

    @Override
    public void flush() {
        outbound.flush();
    }

    private static void requireRoomForHeader(ByteBuf head) {
        if (head.readerIndex() < Frame.HEADER_BYTES) {
            throw new IllegalArgumentException("the payload's first buffer has no room for a frame header: " + head);
        }
    }

    private void requireAllowed(int type, int payloadBytes) {
        int limit = rules.higherLayerLimit(type);
        if (limit == FrameRules.NOT_ALLOWED || payloadBytes > limit) {
            throw new IllegalArgumentException(
                    "cannot send a frame of type " + type + " with " + payloadBytes + " bytes on " + this
                            + (limit < 0 ? ": the type is not allowed" : ": at most " + limit + " are allowed"));
        }
    }

    /**
     * Adds a frame's bytes to {@link #unsent}. Returns false instead if the link has ended, or if the unsent bytes would exceed
     * the hard limit. The latter closes the link.
     */
    private boolean tryReserveUnsent(long bytes) {
        if (ended) {
            return false;
        }
        long total = unsent.addAndGet(bytes);
        if (total > hardLimitBytes) {
            unsent.addAndGet(-bytes);
            closeWithError(
                    LinkReason.PEER_DOES_NOT_READ, total + " bytes unsent; at most " + hardLimitBytes + " are allowed");
            return false;
        }
        if (total >= unsentSoftLimitBytes()) {
            drainedCallbackDue = true;
        }
        return true;
    }

    @Override
    public void setKeepAlive(long keepAliveNanos) {
        if (!ended) {
            // The phase (time offset) of the keep-alive timer depends only on this node's identity. All links of the
            // node then send their keep-alives at the same instants, while different nodes send at different times.
            long phase = new SplittableRandom(runtime.identity.node().digest()).nextInt();
            liveness.received(connection.lastReadNanos());
            liveness.setKeepAlive(runtime.now(), keepAliveNanos, phase);
            setFullRate(liveness.keepAliveNanos() == 0);
            livenessTimer.fireBy(liveness.nextWakeNanos());
        }
    }

    private void setStarvedPeer(boolean isStarved) {
        if (isStarved != starvedPeer) {
            starvedPeer = isStarved;
            runtime.starvedNeighbours.addAndGet(isStarved ? 1 : -1);
        }
    }

    private void setFullRate(boolean isFullRate) {
        if (isFullRate != fullRate) {
            fullRate = isFullRate;
            runtime.fullRateLinks.addAndGet(isFullRate ? 1 : -1);
        }
    }

    @Override
    public void countIgnoredMessage() {
        runtime.counters.countIgnored();
    }

    @Override
    public void close(String reason) {
        connection.runOnLoop(
                () -> closeNormally(
                        LinkReason.CLOSED_HERE,
                        new LinkEnd(LinkReason.CLOSED_HERE, "closed by this node: " + reason, false),
                        reason),
                () -> {});
    }

    @Override
    public void closeWithError(LinkReason reason, String detail) {
        if (reason == LinkReason.VERSION_MISMATCH) {
            runtime.refusedPeers.add(negotiated.peer(), detail);
        }
        connection.runOnLoop(() -> fault(reason, detail), () -> {});
    }

    @Override
    public void abort() {
        try {
            // Deferred, because the decoder may still be processing the last read.
            connection.loop().execute(connection::abort);
        } catch (RejectedExecutionException e) {
            LOG.debug("{} was closed when its node stopped", this);
        }
    }

    private void enqueue(int type, ByteBuf payload, long frameBytes) {
        if (ended) {
            drop(List.of(payload), frameBytes);
            return;
        }
        ByteBufAllocator allocator = connection.channel().alloc();
        int payloadBytes = payload.readableBytes();
        if (payloadBytes <= COPY_BYTES_MAX) {
            ByteBuf whole = FrameEncoder.copyOf(allocator, type, payload);
            payload.release();
            outbound.write(whole);
        } else {
            if (bulk && payloadBytes > Connection.FILE_WRAP_BYTES) {
                connection.enableBulkEncryption();
            }
            outbound.write(List.of(FrameEncoder.header(allocator, type, payloadBytes), payload));
        }
        liveness.sent(runtime.now());
    }

    private void enqueue(int type, int payloadBytes, ByteBuf head, List<ByteBuf> rest, long frameBytes) {
        if (ended) {
            head.release();
            drop(rest, frameBytes);
            return;
        }
        FrameEncoder.prependHeader(head, type, payloadBytes);
        if (rest.isEmpty()) {
            outbound.write(head);
        } else {
            List<ByteBuf> buffers = new ArrayList<>(1 + rest.size());
            buffers.add(head);
            buffers.addAll(rest);
            outbound.write(buffers);
        }
        liveness.sent(runtime.now());
    }

    private void drop(List<ByteBuf> payload, long bytes) {
        payload.forEach(ByteBuf::release);
        unsent.addAndGet(-bytes);
    }

    private void onWritten(long bytes, boolean sent) {
        if (sent) {
            runtime.counters.countBytesSent(bulk, bytes);
            peerBytes.countSent(bytes);
            if (bulkSocket != null) {
                bulkSocket.onWritten();
            } else if (!bulk) {
                runtime.upLimit.chargeUnpaced(bytes);
            }
        } else {
            // Make the link unwritable. Further writes fail at once and so never fill the queue; a sender that writes
            // until the link is full would otherwise never yield the event loop.
            writeFailed = true;
        }
        if (unsent.getAndAdd(-bytes) >= unsentSoftLimitBytes()) {
            drainedCallbackDue = true;
        }
        notifyIfDrained();
    }

    private void notifyIfDrained() {
        long unsentNow = unsent.get();
        if (unsentNow >= unsentSoftLimitBytes()) {
            // The send queue's limit can shrink, so the link can become full without a send.
            drainedCallbackDue = true;
        } else if (drainedCallbackDue && unsentNow < runtime.settings.unsentLimit() / 2 && hasRoom()) {
            drainedCallbackDue = false;
            runCallback(() -> listener.drained(this));
        }
    }

    private void sendPingOrPong(int type, long token) {
        ByteBuf whole = FrameEncoder.pingOrPong(connection.channel().alloc(), type, token);
        long total = unsent.addAndGet(whole.readableBytes());
        if (total >= unsentSoftLimitBytes()) {
            drainedCallbackDue = true;
        }
        outbound.write(whole);
        if (total > hardLimitBytes) {
            fault(LinkReason.PEER_DOES_NOT_READ, total + " bytes unsent; at most " + hardLimitBytes + " are allowed");
        }
    }

    @Override
    public void socketWritable() {
        outbound.onSocketWritable();
    }

    @Override
    public void onFrame(Frame frame) {
        if (ended) {
            frame.release();
            return;
        }
        switch (frame.type()) {
            case FrameTypes.PING, FrameTypes.PONG, FrameTypes.BYE -> {
                try {
                    handlePingPongOrBye(frame);
                } finally {
                    frame.release();
                }
            }
            case FrameTypes.SIDE -> passToSideChannel(frame);
            default -> runCallback(() -> listener.received(this, frame));
        }
        if (liveness.suspect() && !ended) {
            checkLiveness();
        }
    }

    private void passToSideChannel(Frame frame) {
        byte[] payload = ByteBufUtil.getBytes(frame.payload());
        frame.release();
        SideChannel channel = sideChannel;
        if (channel != null) {
            runCallback(() -> channel.received(this, payload));
        }
    }

    private void handlePingPongOrBye(Frame frame) {
        ByteBuf payload = frame.payload();
        if (frame.type() == FrameTypes.BYE) {
            String cause = negotiated.peer() + " closed the link: " + FrameEncoder.decodeBye(payload);
            runtime.countQuietEnd(LinkReason.CLOSED_BY_PEER);
            end(new LinkEnd(LinkReason.CLOSED_BY_PEER, cause, false));
            outbound.discard();
            connection.closeSocket();
        } else if (payload.readableBytes() != FrameRules.PING_BYTES) {
            fault(
                    LinkReason.MALFORMED_FRAME,
                    "invalid ping or pong of " + payload.readableBytes() + " bytes; expected " + FrameRules.PING_BYTES);
        } else if (frame.type() == FrameTypes.PING) {
            sendPingOrPong(FrameTypes.PONG, payload.readLong());
            liveness.sent(runtime.now());
        } else if (bulkSocket != null && OneWayDelay.isReceipt(payload.getLong(payload.readerIndex()))) {
            bulkSocket.onReceipt(payload.readLong());
            notifyIfDrained();
        } else {
            reportCongestion();
            liveness.onPong(runtime.now(), payload.readLong()).ifPresent(sample -> {
                rttNanos = liveness.rttNanos().orElse(-1);
                runCallback(() -> listener.rttMeasured(this, sample));
            });
            setStarvedPeer(!ended && negotiated.kind() instanceof LinkKind.Tree && liveness.isPeerStarved());
        }
    }

    /**
     * Reports the path's queueing delay and packet loss to the failure detector. Called only just after a pong has
     * shown that the peer is alive, because retransmissions to a dead peer would be mistaken for congestion.
     */
    private void reportCongestion() {
        TcpInfo info = liveness.isCongestionReportDue(runtime.now()) ? TcpOptions.info(connection.channel()) : null;
        if (info != null) {
            liveness.reportCongestion(runtime.now(), info.queueNanos(), info.isLocal() ? 0 : info.lossCount());
        }
    }

    private void checkLiveness() {
        if (ended) {
            return;
        }
        long now = runtime.now();
        runtime.counters.stalls().recordLateness(connection.loop(), now, now - liveness.nextWakeNanos());
        boolean starved = runtime.isStarved();
        if (liveness.setStarved(now, starved)) {
            long notice = starved ? LinkLiveness.STARVED : LinkLiveness.NO_LONGER_STARVED;
            sendPingOrPong(FrameTypes.PONG, notice);
        }
        // While the receive rate limit pauses reading, this node cannot know whether the peer is silent, so the pause
        // does not count as silence. A pause that emulates a network partition does count.
        liveness.received(
                connection.channel().config().isAutoRead() || connection.isPartitioned()
                        ? connection.lastReadNanos()
                        : now);
        if (now - connection.lastReadNanos() >= runtime.settings.liveness().suspectAfterNanos()) {
            liveness.receivedOnOtherLink(connection.lastReadFromPeerNanos());
        }
        for (LinkLiveness.Action action : liveness.takeDueActions(now)) {
            if (!ended) {
                perform(action, now);
            }
        }
        if (bulkSocket != null && !ended) {
            bulkSocket.nextReceipt().ifPresent(receipt -> sendPingOrPong(FrameTypes.PONG, receipt));
        }
        livenessTimer.cancel();
        if (!ended) {
            livenessTimer.fireBy(liveness.nextWakeNanos());
        }
    }

    private void perform(LinkLiveness.Action action, long now) {
        switch (action) {
            case PING -> {
                sendPingOrPong(FrameTypes.PING, now);
                liveness.sent(now);
            }
            case KEEP_ALIVE -> {
                sendPingOrPong(FrameTypes.PONG, LinkLiveness.UNSOLICITED);
                liveness.sent(now);
            }
            case SUSPECT -> runCallback(() -> listener.suspected(this));
            case RECOVER -> runCallback(() -> listener.recovered(this));
            case GIVE_UP ->
                fault(
                        LinkReason.SILENT,
                        "nothing received for " + TimeUnit.NANOSECONDS.toMillis(now - connection.lastReadNanos())
                                + " ms");
        }
    }

    /** Counts and logs an error, and ends the link with a BYE. Unlike {@link #closeWithError}, on the event loop only. */
    @Override
    public void fault(LinkReason reason, String detail) {
        if (!ended) {
            runtime.reportFault(negotiated.peer().toString(), reason, detail);
            endWithBye(
                    new LinkEnd(reason, "link with " + negotiated.peer() + " closed: " + reason + ": " + detail, false),
                    reason,
                    detail);
        }
    }

    private void closeNormally(LinkReason reason, LinkEnd end, String text) {
        if (!ended) {
            runtime.countQuietEnd(reason);
            endWithBye(end, reason, text);
        }
    }

    /**
     * Ends the link with a BYE. If the peer is silent or does not read, unsent data is discarded to free its memory.
     */
    private void endWithBye(LinkEnd end, LinkReason reason, String text) {
        boolean unresponsive = reason == LinkReason.PEER_DOES_NOT_READ || reason == LinkReason.SILENT;
        ByteBuf bye = FrameEncoder.bye(connection.channel().alloc(), reason, text);
        unsent.addAndGet(bye.readableBytes());
        end(end);
        if (isMail()) {
            // Close the socket without waiting for the peer. Sockets that are still closing do not count towards the
            // limit on mail links, so they could otherwise accumulate. Unsent control messages may be lost, which is
            // acceptable because their delivery is at-most-once.
            outbound.flush();
            outbound.discard();
            connection.closeWithFrame(bye);
            return;
        }
        connection.closeGracefully(outbound, bye);
        if (unresponsive) {
            outbound.discard();
        }
    }

    @Override
    public void onSocketClosed(Loss loss) {
        outbound.discard();
        if (!ended) {
            runtime.countQuietEnd(LinkReason.CONNECTION_LOST);
            end(new LinkEnd(
                    LinkReason.CONNECTION_LOST,
                    "link with " + negotiated.peer() + " lost: " + loss.detail()
                            + (loss.midFrame() ? " (in the middle of a frame)" : ""),
                    loss.closedByPeer()));
        }
    }

    @Override
    public void aborted() {
        outbound.discard();
        if (!ended) {
            runtime.countQuietEnd(LinkReason.ABORTED);
            end(new LinkEnd(LinkReason.ABORTED, "aborted by this node", false));
        }
    }

    @Override
    public void stop() {
        closeNormally(
                LinkReason.CLOSED_HERE,
                new LinkEnd(LinkReason.CLOSED_HERE, "this node is stopping", false),
                "the node is stopping");
    }

    private void end(LinkEnd end) {
        ended = true;
        setFullRate(false);
        setStarvedPeer(false);
        if (bulkSocket != null) {
            bulkSocket.close();
        }
        livenessTimer.cancel();
        try {
            if (sideChannel != null) {
                sideChannel.closed(this);
            }
            listener.closed(end);
        } catch (RuntimeException e) {
            LOG.error("the listener of {} failed while the link was closing", this, e);
        }
    }

    private void runCallback(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.error("the listener of {} failed; the link is closed", this, e);
            fault(LinkReason.INTERNAL_ERROR, "internal error");
        }
    }
}
