package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.net.link.emulation.DelayLine;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameDecoder;
import dev.banyan.overlay.net.link.frame.FrameRules;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.HandshakeCodec;
import dev.banyan.overlay.net.link.handshake.HandshakeException;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The Netty handler of one socket. Decodes the received bytes into frames and passes them to the current {@link Stage},
 * after any emulated delay. Confined to the channel's event loop, except where noted.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    /** On links that carry files, the number of bytes that TLS coalesces before it encrypts them. */
    static final int FILE_WRAP_BYTES = 256 << 10;

    /** The round trips of a handshake with TLS, plus one as a margin. */
    private static final int HANDSHAKE_ROUND_TRIPS = 4;

    private static final long SLOW_RTT_NANOS = 250_000_000;

    private final LinkRuntime runtime;
    private final Channel channel;
    private final FrameDecoder decoder;
    private final @Nullable DelayLine delayLine;
    private @Nullable SslHandler tls;

    /** Null unless the peer has connected for an enrolment. */
    private @Nullable EnrolmentPort enrolment;

    /** The peer's name; null unless the network is emulated. */
    private @Nullable String emulatedPeer;

    private Stage stage;
    private @Nullable String failureMessage;
    private boolean networkFailure;
    private boolean slotReleased;
    private boolean suppressTlsFailures;
    private final long createdNanos;
    private boolean handshakeExtended;
    private volatile long lastReadNanos;
    private long unattributedBytes;
    private volatile PeerCounters.@Nullable Counter peerCounter;

    private Connection(LinkRuntime runtime, Channel channel, FrameRules rules, @Nullable SslHandler tls) {
        this.runtime = runtime;
        this.channel = channel;
        this.tls = tls;
        this.createdNanos = runtime.now();
        this.lastReadNanos = createdNanos;
        this.delayLine = runtime.isEmulated()
                ? new DelayLine(
                        channel::eventLoop,
                        runtime.nanoClock,
                        runtime.settings.emulationBufferBytes(),
                        channel.config()::setAutoRead,
                        this::isPartitioned)
                : null;
        this.decoder = new FrameDecoder(new DecoderSink(), rules);
        this.stage = new Draining(Outbound.direct(channel, (_, _) -> {}));
    }

    /** Wraps an accepted socket. The caller has taken a slot with {@link LinkRuntime#tryReserveConnectionSlot}; closing the connection releases the slot. */
    static Connection accepted(LinkRuntime runtime, Channel channel) {
        SslHandler tls = runtime.tls
                .map(nodeTls -> nodeTls.newServerHandler(channel.alloc()))
                .orElse(null);
        return new Connection(runtime, channel, FrameRules.AWAIT_HELLO, tls);
    }

    /** Like {@link #accepted}, for a socket that this node dials. */
    static Connection dialled(LinkRuntime runtime, Channel channel, LinkKind kind, String peerName) {
        SslHandler tls = runtime.tls
                .map(nodeTls -> nodeTls.newClientHandler(channel.alloc()))
                .orElse(null);
        Connection connection = new Connection(runtime, channel, FrameRules.awaitAnswer(kind, runtime.settings), tls);
        connection.emulateLatencyFrom(peerName);
        return connection;
    }

    /** Appends this handler to the pipeline, preceded by the read counter and any TLS handlers. */
    void addTo(ChannelPipeline pipeline) {
        pipeline.addLast(new ReadCounter());
        if (tls != null) {
            EnrolmentPort port = runtime.enrolment;
            if (port != null && !tls.engine().getUseClientMode()) {
                pipeline.addLast(new EnrolmentSniffer(() -> switchToEnrolment(port)));
            }
            pipeline.addLast(tls);
        }
        pipeline.addLast(this);
    }

    private void switchToEnrolment(EnrolmentPort port) {
        enrolment = port;
        // TLS failures are expected from clients that have no certificate yet, and the TLS handler that is replaced
        // below also reports a failure when it is removed.
        suppressTlsFailures = true;
        SslHandler anonymous = port.context().newHandler(channel.alloc());
        anonymous.setHandshakeTimeoutMillis(0);
        channel.pipeline().replace(Objects.requireNonNull(tls), null, anonymous);
        tls = anonymous;
        decoder.rules(FrameRules.AWAIT_ENROLMENT);
    }

    @Nullable
    EnrolmentPort enrolment() {
        return enrolment;
    }

    Channel channel() {
        return channel;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    long lastReadNanos() {
        return lastReadNanos;
    }

    /**
     * The time of the last read on any connection with this peer. Connections created after this connection's last read
     * do not count: the peer may have restarted or changed its address, so they do not show that this one is alive.
     */
    long lastReadFromPeerNanos() {
        long latest = lastReadNanos;
        for (Connection other : runtime.connections) {
            if (other.peerCounter == peerCounter
                    && other.createdNanos - lastReadNanos <= 0
                    && other.lastReadNanos - latest > 0) {
                latest = other.lastReadNanos;
            }
        }
        return latest;
    }

    /**
     * Extends an expired handshake timeout if the path has a long round trip. The timeout is extended only once, and by
     * at most twice its configured length. Returns whether it was extended.
     */
    boolean tryExtendHandshake(Alarm timeout) {
        TcpInfo info = handshakeExtended ? null : TcpOptions.info(channel);
        if (info == null || info.rttNanos() < SLOW_RTT_NANOS) {
            return false;
        }
        handshakeExtended = true;
        long maxNanos = 2 * runtime.settings.handshakeTimeout().toNanos();
        timeout.fireBy(runtime.now() + Math.min(maxNanos, HANDSHAKE_ROUND_TRIPS * info.rttNanos()));
        return true;
    }

    /** The peer's host, for logs. The port is omitted because it differs for each connection. */
    String remoteHost() {
        return remoteHost(channel);
    }

    static String remoteHost(Channel channel) {
        ProxyTunnel.Opened tunnel = ProxyTunnel.of(channel);
        if (tunnel != null) {
            return tunnel.target();
        }
        return channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : String.valueOf(channel.remoteAddress());
    }

    /** Attributes all past and future received bytes to the named peer. Call at most once. */
    PeerCounters.Counter attributeBytesTo(String peerName) {
        // A node that joins may dial a peer of which it knows only the address, so the peer's name may not have been
        // known until now.
        emulatedPeer = delayLine == null ? null : peerName;
        PeerCounters peers = runtime.counters.peerCounters();
        PeerCounters.Counter counter = peers.opened(peerName);
        counter.countReceived(unattributedBytes);
        peerCounter = counter;
        channel.closeFuture().addListener(_ -> peers.closed(counter));
        return counter;
    }

    /**
     * Moves the connection to another event loop. No data must arrive during the move, so call this only while the
     * peer is waiting for a response from this node.
     *
     * @param afterMove runs on the target loop, even if the connection has closed in the meantime
     */
    void moveToLoop(EventLoop target, Runnable afterMove) {
        channel.deregister()
                .addListener(_ -> target.register(channel).addListener(done -> {
                    if (!done.isSuccess()) {
                        closeSocket();
                    }
                    target.execute(afterMove);
                }));
    }

    /**
     * Prepares for large frames: selects the buffer pool for files, and makes TLS write many records into one buffer.
     */
    void tuneForLargeFrames() {
        channel.config().setAllocator(BufferPools.FILES);

        if (tls != null) {
            tls.setWrapDataSize(FILE_WRAP_BYTES);
        }
    }

    /** Speeds up TLS for frames above {@link #FILE_WRAP_BYTES}. Small frames then no longer share TLS records. Idempotent. */
    void enableBulkEncryption() {
        if (tls != null && channel.pipeline().get(BulkEncryption.class) == null) {
            BulkEncryption.install(channel.pipeline(), tls);
        }
    }

    void setStage(Stage next) {
        stage = next;
    }

    void setFrameRules(FrameRules rules) {
        decoder.rules(rules);
    }

    /**
     * Sends a last frame and closes gracefully: shuts down the output, then waits up to {@code closeTimeout} for the
     * peer to close. Closing a socket with unread input would reset the connection, and could discard the last frame in
     * transit.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the timer is never cancelled, and closing twice is harmless
    void closeGracefully(Outbound outbound, @Nullable ByteBuf lastFrame) {
        setStage(new Draining(outbound));
        decoder.stop();
        if (lastFrame != null) {
            outbound.write(lastFrame);
        }
        if (!channel.isActive()) {
            outbound.discard();
            return;
        }
        outbound.whenWritten(this::closeTlsThenShutdownOutput);
        loop().schedule(this::closeSocket, runtime.settings.closeTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Sends the last frame, if any, and gracefully closes a connection whose handshake has not completed. */
    void closeGracefully(@Nullable ByteBuf lastFrame) {
        closeGracefully(Outbound.direct(channel, (_, _) -> {}), lastFrame);
    }

    /**
     * Sends a last frame if the socket accepts it immediately, and then closes the socket. Unlike {@link #closeGracefully}, this
     * does not wait for the peer to close, so the file descriptor is freed at once.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the frame is best effort
    void closeWithFrame(ByteBuf lastFrame) {
        setStage(new Draining(Outbound.direct(channel, (_, _) -> {})));
        decoder.stop();
        channel.writeAndFlush(lastFrame);
        closeSocket();
    }

    /** Delays the received frames by the emulated latency from the named peer, if the network is emulated. */
    void emulateLatencyFrom(String peerName) {
        if (delayLine != null) {
            emulatedPeer = peerName;
            delayLine.setDelay(runtime.emulatedDelayNanos(peerName));
        }
    }

    /** Whether an emulated partition holds back the peer's data. False in {@link Draining}, which discards it. */
    boolean isPartitioned() {
        return emulatedPeer != null && !(stage instanceof Draining) && runtime.isPartitionedFrom(emulatedPeer);
    }

    /** Closes the socket immediately, without a BYE. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    void closeSocket() {
        ChannelHandlerContext tlsContext =
                tls == null ? null : channel.pipeline().context(tls);
        if (tlsContext == null) {
            channel.close();
        } else {
            // Closing through the TLS handler would wait until all pending writes have completed.
            tlsContext.close();
        }
    }

    /** Resets the connection because the link or the node is aborting. May be called on any thread. */
    void abort() {
        if (forwardToLoop(this::abort)) {
            return;
        }
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        discardInput();
        closeSocket();
        stage.aborted();
    }

    /** Closes gracefully because the node is stopping. May be called on any thread. */
    void stop() {
        if (!forwardToLoop(this::stop)) {
            stage.stop();
        }
    }

    /** Notifies the stage that a certificate has been revoked or a CA is no longer trusted. May be called on any thread. */
    void trustChanged() {
        if (!forwardToLoop(this::trustChanged)) {
            stage.trustChanged();
        }
    }

    /** Runs the task on the connection's event loop, or runs {@code rejected} on the calling thread if the node has stopped. */
    void runOnLoop(Runnable task, Runnable rejected) {
        EventLoop loop = loop();
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            rejected.run();
        }
    }

    /** If called off the channel's current loop (see {@link #moveToLoop}), submits the task to it and returns true. */
    private boolean forwardToLoop(Runnable task) {
        boolean isOtherThread = !loop().inEventLoop();
        if (isOtherThread) {
            loop().execute(task);
        }
        return isOtherThread;
    }

    /** Releases the connection's slot after a failed dial, whether or not the channel ever became active. */
    void dialFailed() {
        releaseSlotOnce();
        runtime.connections.remove(this);
    }

    private boolean releaseSlotOnce() {
        if (slotReleased) {
            return false;
        }
        slotReleased = true;
        runtime.releaseConnectionSlot();
        return true;
    }

    private void closeTlsThenShutdownOutput() {
        if (tls != null && channel.isActive()) {
            tls.closeOutbound().addListener(_ -> shutdownOutput());
        } else {
            shutdownOutput();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    private void shutdownOutput() {
        if (channel instanceof DuplexChannel duplex && channel.isActive()) {
            duplex.shutdownOutput();
        } else {
            closeSocket();
        }
    }

    private void discardInput() {
        decoder.stop();
        if (delayLine != null) {
            delayLine.discard();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf buffer) {
            decoder.decode(context.alloc(), buffer);
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    /** Counts received bytes. If the peer is still unknown, {@link #attributeBytesTo} adds the bytes to the peer's counter later. */
    private void countReceivedBytes(int bytes) {
        runtime.counters.countReceived(bytes);
        if (peerCounter == null) {
            if (unattributedBytes == 0) {
                stage.onFirstBytes();
            }
            unattributedBytes += bytes;
        } else {
            peerCounter.countReceived(bytes);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            stage.socketWritable();
        }
    }

    /**
     * Checks that the peer's certificate proves the claimed node ID. The certificate must contain the node's name and
     * still be trusted. A peer that claims to be a core node must not present the certificate of an edge node. Does
     * nothing without TLS.
     *
     * @throws HandshakeException if a check fails
     */
    void verifyPeerIdentity(NodeId node) throws HandshakeException {
        if (tls == null) {
            return;
        }
        SSLSession session = tls.engine().getSession();
        Set<String> names = CertificateNames.ofPeer(session);
        if (!names.contains(node.name())) {
            throw new HandshakeException(
                    LinkReason.WRONG_CERTIFICATE,
                    remoteHost() + " identifies itself as " + node.name() + ", but its certificate names " + names);
        }
        if (!node.isEdge() && Certificates.isEdge(Certificates.ofPeer(session).getFirst())) {
            throw new HandshakeException(
                    LinkReason.WRONG_CERTIFICATE,
                    node.name() + " identifies itself as a core node, but has the certificate of an edge node");
        }
        requireTrust();
    }

    /** Under TLS, throws if the peer's certificate has been revoked or its CA is no longer trusted. */
    void requireTrust() throws HandshakeException {
        SslHandler handler = tls;
        Optional<PeerTrust.Refusal> refusal = handler == null
                ? Optional.empty()
                : runtime.tls.flatMap(
                        nodeTls -> nodeTls.trust().refusal(handler.engine().getSession()));
        if (refusal.isPresent()) {
            throw new HandshakeException(
                    refusal.get().revoked() ? LinkReason.REVOKED : LinkReason.TLS_FAILED,
                    refusal.get().text());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // A connection that closes during the TLS handshake is reported by channelInactive instead.
        if (event instanceof SslHandshakeCompletionEvent done
                && !done.isSuccess()
                && !(done.cause() instanceof ClosedChannelException)) {
            reportTlsFailure(done.cause());
        }
    }

    /**
     * Reports a TLS failure only once, because Netty signals a failed handshake both as an event and as an exception.
     */
    private void reportTlsFailure(Throwable cause) {
        if (suppressTlsFailures) {
            return;
        }
        suppressTlsFailures = true;
        if (tls != null && tls.handshakeFuture().isSuccess()) {
            stage.fault(LinkReason.TLS_FAILED, "TLS error: " + NodeTls.rootCauseMessage(cause));
        } else if (cause instanceof NotSslRecordException) {
            stage.fault(LinkReason.NOT_TLS, "the peer does not use TLS; " + FrameRules.TLS_ADVICE);
        } else {
            boolean dialled = tls != null && tls.engine().getUseClientMode();
            Optional<String> untrustedCaMessage =
                    runtime.tls.filter(_ -> dialled).flatMap(nodeTls -> nodeTls.explainUntrustedCa(cause));
            stage.fault(
                    LinkReason.TLS_FAILED,
                    untrustedCaMessage.orElse(NodeTls.rootCauseMessage(cause)
                            + "; each node needs a valid certificate from a CA that the other node trusts"
                            + " (banyan.security)"));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failureMessage = String.valueOf(cause.getMessage());
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException) {
            networkFailure = true;
            reportTlsFailure(cause.getCause());
        } else if (cause instanceof IOException ioError) {
            networkFailure = !SocketErrors.isEndByPeer(ioError);
        } else {
            networkFailure = true;
            runtime.reportFault(remoteHost(), LinkReason.INTERNAL_ERROR, String.valueOf(cause));
        }
        closeSocket();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!releaseSlotOnce()) {
            return;
        }
        // The end of a tunnelled connection does not prove that the peer closed it: a proxy also closes the tunnel when
        // the proxy restarts or loses its route to the peer.
        boolean closedByPeer = !networkFailure && ProxyTunnel.of(channel) == null;
        Stage.Loss loss = new Stage.Loss(
                failureMessage == null ? "the connection closed unexpectedly" : failureMessage,
                closedByPeer,
                decoder.isMidFrame());
        decoder.stop();
        // An emulated delay also applies to the end of the connection. The connection stays in the runtime's set of
        // connections until the delay has passed, so that it can still be aborted in the meantime.
        deliverAfterDelay(
                0,
                () -> {
                    runtime.connections.remove(this);
                    stage.onSocketClosed(loss);
                },
                () -> runtime.connections.remove(this));
    }

    private void deliverAfterDelay(int bytes, Runnable deliver, Runnable discard) {
        if (delayLine == null) {
            deliver.run();
        } else {
            delayLine.offer(bytes, deliver, discard);
        }
    }

    /** Passes the decoder's output, after any emulated delay, to the stage that is current at the time of delivery. */
    private final class DecoderSink implements FrameDecoder.Sink {
        @Override
        public void frame(Frame frame) {
            if (frame.type() == FrameTypes.HELLO && delayLine != null) {
                emulateLatencyFromSenderOf(frame);
            }
            deliverAfterDelay(frame.payload().readableBytes(), () -> stage.onFrame(frame), frame::release);
        }

        @Override
        public void fault(LinkReason reason, String detail) {
            deliverAfterDelay(0, () -> stage.fault(reason, detail), () -> {});
        }

        private void emulateLatencyFromSenderOf(Frame hello) {
            try {
                emulateLatencyFrom(
                        HandshakeCodec.decodeHello(hello.payload()).from().name());
            } catch (HandshakeException e) {
                // The stage will hit the same error and respond to it. Without a peer name, no delay applies.
            }
        }
    }

    /**
     * Records the time and size of each read before decryption. A slow link can take a long time to deliver one TLS
     * record, and the failure detector must not consider the peer silent during that time.
     */
    private final class ReadCounter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf buffer) {
                if (!isPartitioned()) {
                    lastReadNanos = runtime.now();
                }
                countReceivedBytes(buffer.readableBytes());
            }
            context.fireChannelRead(message);
        }
    }

    /** Discards all input. It is the stage of a closing connection, and the placeholder before the first stage. */
    private final class Draining implements Stage {
        private final Outbound outbound;

        Draining(Outbound outbound) {
            this.outbound = outbound;
        }

        @Override
        public void socketWritable() {
            outbound.onSocketWritable();
        }

        @Override
        public void onFrame(Frame frame) {
            frame.release();
        }

        @Override
        public void fault(LinkReason reason, String detail) {}

        @Override
        public void onSocketClosed(Loss loss) {
            outbound.discard();
            discardInput();
        }

        @Override
        public void aborted() {
            outbound.discard();
        }

        @Override
        public void stop() {
            if (!channel.isActive()) {
                closeSocket();
            }
        }
    }
}
