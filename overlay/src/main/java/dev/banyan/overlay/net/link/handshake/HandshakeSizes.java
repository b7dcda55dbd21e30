package dev.banyan.overlay.net.link.handshake;

import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;

/**
 * Computes the sizes of handshake payloads, so that the simulator counts the same bytes as the codec writes. The size
 * of a HELLO frame assumes the cluster name {@code banyan} and the group name {@code main}. Thread-safe.
 */
public final class HandshakeSizes {
    private static final String CLUSTER = "banyan";
    private static final String GROUP = "main";

    private HandshakeSizes() {}

    /** Returns the payload size in bytes of a HELLO frame. */
    public static int hello(NodeId from, NodeId to, LinkKind kind) {
        WireVersions own = WireVersions.OWN;
        return HandshakeCodec.encode(new Hello(own.oldest(), own.newest(), CLUSTER, GROUP, from, to, kind)).length;
    }

    /** Returns the payload size in bytes of a WELCOME frame. */
    public static int welcome(NodeId from) {
        return HandshakeCodec.encode(new HandshakeCodec.Welcome(WireVersions.OWN.newest(), from)).length;
    }

    /** Returns the payload size in bytes of a REFUSED frame. */
    public static int refusal(NodeId from, String text) {
        return HandshakeCodec.encode(new HandshakeCodec.Refused(LinkReason.OTHER, text, from, WireVersions.OWN)).length;
    }
}
