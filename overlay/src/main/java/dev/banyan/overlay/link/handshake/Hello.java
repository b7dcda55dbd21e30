package dev.banyan.overlay.link.handshake;

import dev.banyan.overlay.link.frame.LinkKind;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;

/**
 * First frame of a link, from the dialler. Everything in it comes from a peer and is checked by the acceptor.
 *
 * @param minVersion oldest protocol version the dialler speaks
 * @param maxVersion newest protocol version the dialler speaks; not below {@code minVersion}
 * @param cluster name of the cluster
 * @param group name of the group
 * @param from the dialler
 * @param to whom the dialler means to reach
 * @param kind what the link is for
 */
public record Hello(
        int minVersion, int maxVersion, String cluster, String group, NodeId from, NodeId to, LinkKind kind) {
    /** Whether this is a mail link. */
    public boolean isMail() {
        return kind instanceof LinkKind.Mail;
    }

    /** Whether {@code node} is the one that the dialler means to reach. */
    public boolean isFor(NodeId node) {
        return isMail() ? LinkKind.Mail.reaches(to, node) : Identity.sameLife(to, node);
    }

    /** What the dialler speaks. */
    public WireVersions versions() {
        return new WireVersions(minVersion, maxVersion);
    }
}
