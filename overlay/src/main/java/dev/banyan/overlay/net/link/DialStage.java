package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameEncoder;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.HandshakeCodec;
import dev.banyan.overlay.net.link.handshake.HandshakeException;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;
import java.util.Optional;

/** The handshake stage of a dialled connection: sends the HELLO, and waits for the WELCOME or REFUSED. */
final class DialStage implements Stage {
    record Request(Hello hello, LinkListener listener) {}

    private final LinkRuntime runtime;
    private final Connection connection;
    private final Hello hello;
    private final LinkListener listener;
    private final Alarm timeoutAlarm;
    private boolean finished;

    /** Starts the handshake timeout. Nothing is sent until {@link #sendHello} is called. */
    DialStage(LinkRuntime runtime, Connection connection, Request request) {
        this.runtime = runtime;
        this.connection = connection;
        this.hello = request.hello();
        this.listener = request.listener();
        this.timeoutAlarm = new Alarm(connection.loop(), runtime.nanoClock, this::onTimeout);
        timeoutAlarm.fireBy(runtime.now() + runtime.settings.handshakeTimeout().toNanos());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write surfaces as the end of the connection
    void sendHello() {
        connection
                .channel()
                .writeAndFlush(FrameEncoder.encode(
                        connection.channel().alloc(), FrameTypes.HELLO, HandshakeCodec.encode(hello)));
    }

    @Override
    public void onFrame(Frame frame) {
        try {
            if (frame.type() == FrameTypes.WELCOME) {
                onWelcome(HandshakeCodec.decodeWelcome(frame.payload()));
            } else {
                onRefused(HandshakeCodec.decodeRefused(frame.payload()));
            }
        } catch (HandshakeException e) {
            fault(e.reason(), String.valueOf(e.getMessage()));
        } finally {
            frame.release();
        }
    }

    private void onWelcome(HandshakeCodec.Welcome welcome) throws HandshakeException {
        NodeId peer = hello.isMail() ? welcome.from() : hello.to();
        connection.verifyPeerIdentity(peer);
        if (!hello.isFor(welcome.from())) {
            throw new HandshakeException(
                    LinkReason.WRONG_NODE, "expected node " + hello.to() + ", but " + welcome.from() + " responded");
        }
        if (welcome.version() < hello.minVersion() || welcome.version() > hello.maxVersion()) {
            throw new HandshakeException(
                    LinkReason.VERSION_MISMATCH,
                    welcome.from() + " chose protocol version " + welcome.version() + ", which was not offered");
        }
        markFinished();
        connection.emulateLatencyFrom(peer.name());
        OpenLink.open(
                runtime,
                connection,
                new OpenLink.Negotiated(peer, hello.kind(), hello.group(), welcome.version(), true),
                listener);
    }

    private void onRefused(HandshakeCodec.Refused refused) throws HandshakeException {
        NodeId responder = refused.from();
        connection.verifyPeerIdentity(responder);
        boolean restarted = refused.reason() == LinkReason.WRONG_NODE
                && responder.name().equals(hello.to().name())
                && responder.incarnation() > hello.to().incarnation();
        String text = refused.text();
        if (refused.reason() == LinkReason.REVOKED) {
            runtime.revocationNotice = Optional.of(responder.name() + " refuses this node: " + text);
        }
        if (refused.reason() == LinkReason.VERSION_MISMATCH) {
            text = WireVersions.OWN
                    .incompatibility(hello.from(), refused.versions(), responder)
                    .orElse(text);
            runtime.reportFault(responder.toString(), refused.reason(), text);
        } else {
            runtime.countQuietEnd(refused.reason());
        }
        connection.closeGracefully(null);
        finishAndNotifyListener(new LinkEnd(
                refused.reason(), responder + " refused the link: " + refused.reason() + ": " + text, restarted));
    }

    @Override
    public void fault(LinkReason reason, String detail) {
        if (finished) {
            return;
        }
        if (hello.isMail() && reason == LinkReason.HANDSHAKE_TIMEOUT) {
            // Handshakes of mail links (for control messages) often time out under overload, so this is not logged.
            // The socket is closed at once, because an unresponsive peer would not close its end.
            runtime.countQuietEnd(reason);
            connection.closeGracefully(null);
            connection.closeSocket();
        } else if (runtime.mayBeMisdirected(hello) && isSignOfOtherMachine(reason)) {
            runtime.countMisdirected(peerDescription(), reason, detail);
            connection.closeGracefully(null);
        } else {
            runtime.reportFault(peerDescription(), reason, detail);
            connection.closeGracefully(null);
        }
        finishAndNotifyListener(new LinkEnd(
                reason, "handshake with " + peerDescription() + ": " + detail, reason == LinkReason.REVOKED));
    }

    /**
     * Whether the failure suggests that the dial reached a machine other than the intended one, which can happen behind
     * NAT and needs no warning. Certificate and version errors more likely come from the intended machine, so they do
     * not qualify. For a dial-back (a reachability test), every failure qualifies.
     */
    private boolean isSignOfOtherMachine(LinkReason reason) {
        return switch (reason) {
            case WRONG_NODE, NOT_BANYAN, NOT_TLS, HANDSHAKE_TIMEOUT -> true;
            default -> hello.group().equals(LinkKind.Mail.DIAL_BACK);
        };
    }

    private String peerDescription() {
        return hello.to().equals(LinkKind.Mail.ANY_NODE)
                ? connection.remoteHost()
                : hello.to().toString();
    }

    private void onTimeout() {
        if (!finished && !connection.tryExtendHandshake(timeoutAlarm)) {
            fault(
                    LinkReason.HANDSHAKE_TIMEOUT,
                    "no response within " + Durations.format(runtime.settings.handshakeTimeout()));
        }
    }

    @Override
    public void onSocketClosed(Loss loss) {
        if (finished) {
            return;
        }
        runtime.countQuietEnd(LinkReason.CONNECTION_LOST);
        finishAndNotifyListener(new LinkEnd(
                LinkReason.CONNECTION_LOST,
                "handshake with " + peerDescription() + ": " + loss.detail()
                        + " (check that both nodes use TLS, or neither)",
                false));
    }

    @Override
    public void aborted() {
        if (!finished) {
            runtime.countQuietEnd(LinkReason.ABORTED);
            finishAndNotifyListener(new LinkEnd(LinkReason.ABORTED, "aborted by this node", false));
        }
    }

    @Override
    public void stop() {
        if (!finished) {
            runtime.countQuietEnd(LinkReason.CLOSED_HERE);
            connection.closeGracefully(null);
            finishAndNotifyListener(new LinkEnd(LinkReason.CLOSED_HERE, "this node is stopping", false));
        }
    }

    private void finishAndNotifyListener(LinkEnd end) {
        markFinished();
        listener.closed(end);
    }

    private void markFinished() {
        finished = true;
        timeoutAlarm.cancel();
    }
}
