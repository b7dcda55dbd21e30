package dev.banyan.overlay.net.link.handshake;

import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;

/**
 * The first frame of a link. The acceptor treats it as untrusted input.
 *
 * @param minVersion the oldest protocol version that the dialler supports
 * @param maxVersion the newest protocol version that the dialler supports; not below {@code minVersion}
 * @param from the dialler
 * @param to the node that the dialler intends to reach
 */
public record Hello(
        int minVersion, int maxVersion, String cluster, String group, NodeId from, NodeId to, LinkKind kind) {
    /** Whether the link is a mail link of any sort, including a dial-back. */
    public boolean isMail() {
        return kind instanceof LinkKind.Mail;
    }

    /** Whether the dialler intends to reach {@code node}. */
    public boolean isFor(NodeId node) {
        return isMail() ? LinkKind.Mail.isIntendedPeer(to, node) : Identity.sameIncarnation(to, node);
    }

    /** The protocol versions that the dialler supports. */
    public WireVersions versions() {
        return new WireVersions(minVersion, maxVersion);
    }
}
