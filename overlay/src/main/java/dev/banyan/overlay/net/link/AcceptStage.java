package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameEncoder;
import dev.banyan.overlay.net.link.frame.FrameRules;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.HttpHint;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.HandshakeCodec;
import dev.banyan.overlay.net.link.handshake.HandshakeException;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handshake stage of an accepted connection. Validates the {@link Hello}, and then waits for the
 * {@link LinkAcceptor} to accept or refuse the link. For an enrolment (a certificate request), it responds to the request instead.
 */
final class AcceptStage implements Stage, OfferedLink {
    private static final Logger LOG = LoggerFactory.getLogger(LinkService.class);

    private final LinkRuntime runtime;
    private final Connection connection;
    private final Alarm timeoutAlarm;
    /** This node's ID. The ID depends on the group, so it is provisional until the hello has named the group. */
    private NodeId self;

    private boolean finished;
    /** Whether the hello is for another node, as is expected where NAT reuses addresses. Not logged as a fault. */
    private boolean misdirected;

    private @Nullable Hello hello;

    AcceptStage(LinkRuntime runtime, Connection connection) {
        this.runtime = runtime;
        this.connection = connection;
        this.self = runtime.identity.node();
        this.timeoutAlarm = new Alarm(connection.loop(), runtime.nanoClock, this::onTimeout);
        timeoutAlarm.fireBy(runtime.now() + runtime.settings.handshakeTimeout().toNanos());
        // maxPendingHandshakes limits the connections whose hello has not been validated. If such a
        // connection is refused, it counts towards that limit until its socket closes.
        connection.channel().closeFuture().addListener(_ -> runtime.endHandshake(this));
    }

    @Override
    public void onFrame(Frame frame) {
        EnrolmentPort enrolment = connection.enrolment();
        if (enrolment != null) {
            respondToEnrolment(enrolment, frame);
            return;
        }
        try {
            if (hello == null && !finished) {
                Hello received = HandshakeCodec.decodeHello(frame.payload());
                self = runtime.selfIn(received.group());
                validateHello(received);
                hello = received;
                runtime.endHandshake(this);
            }
        } catch (HandshakeException e) {
            if (e.reason() == LinkReason.NOT_BANYAN) {
                fault(e.reason(), String.valueOf(e.getMessage()));
            } else {
                sendRefusalAndClose(e.reason(), String.valueOf(e.getMessage()));
            }
            return;
        } finally {
            frame.release();
        }
        offerToAcceptor();
    }

    private void respondToEnrolment(EnrolmentPort port, Frame frame) {
        byte[] request = ByteBufUtil.getBytes(frame.payload());
        frame.release();
        port.respond(connection.remoteHost(), request)
                .thenAccept(response -> connection.runOnLoop(() -> sendEnrolmentResponse(response), () -> {}));
    }

    private void sendEnrolmentResponse(byte[] response) {
        if (!finished) {
            markFinished();
            connection.closeGracefully(FrameEncoder.encode(connection.channel().alloc(), FrameTypes.WELCOME, response));
        }
    }

    private void offerToAcceptor() {
        if (finished) {
            return;
        }
        try {
            runtime.acceptor.offered(this);
        } catch (RuntimeException e) {
            LOG.error("the link acceptor of {} failed to handle {}", self, hello, e);
            sendRefusalAndClose(LinkReason.INTERNAL_ERROR, "internal error");
        }
    }

    private void validateHello(Hello received) throws HandshakeException {
        connection.verifyPeerIdentity(received.from());
        Optional<String> incompatibility = WireVersions.OWN
                .incompatibility(self, received.versions(), received.from())
                .or(() -> runtime.refusedPeers.reasonFor(received.from()));
        if (incompatibility.isPresent()) {
            throw new HandshakeException(LinkReason.VERSION_MISMATCH, incompatibility.get());
        }
        if (!received.cluster().equals(runtime.identity.cluster())) {
            throw new HandshakeException(
                    LinkReason.OTHER_CLUSTER,
                    received.from() + " belongs to cluster '" + received.cluster() + "', but " + self + " belongs to '"
                            + runtime.identity.cluster() + "'; check the cluster name on both nodes");
        }
        boolean isForOtherName = !received.isFor(self) && !received.to().name().equals(self.name());
        misdirected = isForOtherName && runtime.mayBeMisdirected(received);
        if (received.from().name().equals(self.name()) && !isForOtherName) {
            throw new HandshakeException(
                    LinkReason.SELF,
                    received.from() + " connected to " + self
                            + ": either the node connected to itself or two nodes have the same name");
        }
        if (!received.isFor(self)) {
            throw new HandshakeException(
                    LinkReason.WRONG_NODE,
                    received.from() + " tried to connect to " + received.to() + ", but the node at "
                            + connection.channel().localAddress() + " is " + self);
        }
        if (runtime.stopping) {
            throw new HandshakeException(LinkReason.STOPPING, self + " is stopping");
        }
    }

    @Override
    public Hello hello() {
        Hello received = hello;
        if (received == null) {
            throw new IllegalStateException("the link was offered before the hello was received");
        }
        return received;
    }

    @Override
    public void accept(LinkListener listener) {
        connection.runOnLoop(() -> openOnListenerLoop(listener), () -> listener.closed(expiredHandshakeEnd()));
    }

    @Override
    public void refuse(LinkReason reason, String text) {
        connection.runOnLoop(() -> sendRefusalAndClose(reason, text), () -> {});
    }

    /**
     * Opens the link on the listener's event loop. The connection can safely change loops now, because the peer sends
     * nothing until it receives the WELCOME frame.
     */
    private void openOnListenerLoop(LinkListener listener) {
        EventLoop target = listener.loop().orElse(connection.loop());
        if (finished || target.equals(connection.loop())) {
            open(listener);
        } else {
            timeoutAlarm.cancel();
            connection.moveToLoop(target, () -> open(listener));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write surfaces as the end of the connection
    private void open(LinkListener listener) {
        if (finished) {
            listener.closed(expiredHandshakeEnd());
            return;
        }
        markFinished();
        int version = WireVersions.OWN.newestCommon(hello().versions());
        HandshakeCodec.Welcome welcome = new HandshakeCodec.Welcome(version, self);
        connection.setFrameRules(FrameRules.open(hello().kind(), runtime.settings));
        connection
                .channel()
                .writeAndFlush(FrameEncoder.encode(
                        connection.channel().alloc(), FrameTypes.WELCOME, HandshakeCodec.encode(welcome)));
        OpenLink.open(
                runtime,
                connection,
                new OpenLink.Negotiated(hello().from(), hello().kind(), hello().group(), version, false),
                listener);
    }

    private LinkEnd expiredHandshakeEnd() {
        return new LinkEnd(
                LinkReason.HANDSHAKE_TIMEOUT,
                "the handshake with " + hello().from() + " ended before the link was accepted",
                false);
    }

    private void sendRefusalAndClose(LinkReason reason, String text) {
        if (finished) {
            return;
        }
        markFinished();
        String peer = hello == null ? connection.remoteHost() : hello.from().toString();
        if (misdirected) {
            runtime.countQuietEnd(reason);
        } else {
            runtime.reportFault(peer, reason, text);
        }
        HandshakeCodec.Refused refused = new HandshakeCodec.Refused(reason, text, self, WireVersions.OWN);
        ByteBuf frame =
                FrameEncoder.encode(connection.channel().alloc(), FrameTypes.REFUSED, HandshakeCodec.encode(refused));
        if (reason == LinkReason.BUSY) {
            connection.closeWithFrame(frame);
        } else {
            connection.closeGracefully(frame);
        }
    }

    @Override
    public void fault(LinkReason reason, String detail) {
        if (finished) {
            return;
        }
        markFinished();
        runtime.reportFault(connection.remoteHost(), reason, detail);
        if (reason == LinkReason.HTTP_REQUEST) {
            connection.closeGracefully(connection.channel().alloc().ioBuffer().writeBytes(HttpHint.RESPONSE));
        } else {
            connection.closeGracefully(null);
        }
    }

    @Override
    public void onFirstBytes() {
        runtime.markDataReceived(this);
    }

    /**
     * Ends this handshake to make room for another, because the {@code maxPendingHandshakes} limit has been reached.
     * Does not wait for the peer to close the connection, so that a flood of connections cannot keep sockets open. May
     * be called from any thread.
     */
    void evict() {
        try {
            connection.loop().execute(this::refuseEvicted);
        } catch (RejectedExecutionException e) {
            LOG.debug("{} has stopped and closed all connections", self);
        }
    }

    /** Refuses the connection, unless its hello has been validated since {@link #evict} was called. */
    private void refuseEvicted() {
        if (hello == null) {
            sendRefusalAndClose(
                    LinkReason.TOO_MANY_HANDSHAKES,
                    self + " has reached its limit of " + runtime.settings.maxPendingHandshakes()
                            + " pending handshakes");
            connection.closeSocket();
        }
    }

    private void onTimeout() {
        if (!finished && (hello != null || !connection.tryExtendHandshake(timeoutAlarm))) {
            sendRefusalAndClose(
                    LinkReason.HANDSHAKE_TIMEOUT,
                    (hello == null ? "no handshake" : "the link was neither accepted nor rejected") + " within "
                            + Durations.format(runtime.settings.handshakeTimeout()));
        }
    }

    @Override
    public void onSocketClosed(Loss loss) {
        if (finished) {
            return;
        }
        markFinished();
        if (loss.midFrame()) {
            runtime.reportFault(
                    connection.remoteHost(), LinkReason.TRUNCATED_FRAME, "the connection closed during the handshake");
        } else {
            runtime.countQuietEnd(LinkReason.CONNECTION_LOST);
        }
    }

    @Override
    public void aborted() {
        if (!finished) {
            markFinished();
        }
    }

    @Override
    public void stop() {
        sendRefusalAndClose(LinkReason.STOPPING, self + " is stopping");
    }

    private void markFinished() {
        finished = true;
        timeoutAlarm.cancel();
    }
}
