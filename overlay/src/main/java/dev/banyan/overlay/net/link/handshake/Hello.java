package dev.banyan.overlay.net.link.handshake;

import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;

/**
 * The first frame of a link (a connection between two nodes). It is sent by the <em>dialler</em>, the node that opens
 * the connection. The receiving node treats it as untrusted input.
 *
 * @param minVersion the oldest protocol version that the dialler supports
 * @param maxVersion the newest protocol version that the dialler supports; not below {@code minVersion}
 * @param cluster the name of the cluster
 * @param group the name of the link's group, a set of nodes that share a distribution tree
 * @param from the dialler
 * @param to the node that the dialler intends to reach
 * @param kind the purpose of the link
 */
public record Hello(
        int minVersion, int maxVersion, String cluster, String group, NodeId from, NodeId to, LinkKind kind) {
    /**
     * Whether the link is a {@link LinkKind.Mail} link. Such a link carries control messages to and from a node that
     * does not run Artery, Pekko's transport for actor messages.
     */
    public boolean isMail() {
        return kind instanceof LinkKind.Mail;
    }

    /** Whether the dialler intends to reach {@code node}. */
    public boolean isFor(NodeId node) {
        return isMail() ? LinkKind.Mail.reaches(to, node) : Identity.sameLife(to, node);
    }

    /** The protocol versions that the dialler supports. */
    public WireVersions versions() {
        return new WireVersions(minVersion, maxVersion);
    }
}
