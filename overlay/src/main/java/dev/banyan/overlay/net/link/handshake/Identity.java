package dev.banyan.overlay.net.link.handshake;

import dev.banyan.tree.protocol.NodeId;

/** The identity that this node presents to its peers. Links to other clusters are refused. */
public record Identity(String cluster, NodeId node) {
    /** Whether both IDs have the same name and incarnation. Addresses are ignored. */
    static boolean sameIncarnation(NodeId one, NodeId other) {
        return one.name().equals(other.name()) && one.incarnation() == other.incarnation();
    }
}
