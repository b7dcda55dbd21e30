package dev.banyan.overlay.net.link.handshake;

import dev.banyan.tree.protocol.NodeId;

/**
 * The identity that this node presents to its peers.
 *
 * @param cluster name of the cluster; links to other clusters are refused
 * @param node this node
 */
public record Identity(String cluster, NodeId node) {
    /**
     * Whether both IDs have the same name and incarnation (a number that increases when a node restarts or rejoins).
     * Addresses are ignored.
     */
    static boolean sameLife(NodeId one, NodeId other) {
        return one.name().equals(other.name()) && one.incarnation() == other.incarnation();
    }
}
