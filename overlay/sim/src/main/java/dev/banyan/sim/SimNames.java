package dev.banyan.sim;

import dev.banyan.tree.protocol.NodeId;

/** Creates and parses the IDs of simulated nodes. A node's name and address contain its index. */
public final class SimNames {
    private static final String PREFIX = "n";
    private static final String LINK_PORT_SUFFIX = ":1";

    private SimNames() {}

    /** Returns the ID of a core node. */
    public static NodeId id(int index, long incarnation) {
        return new NodeId(name(index), incarnation, Integer.toString(index));
    }

    static NodeId edgeId(int index, long incarnation) {
        return NodeId.edge(name(index), incarnation, linkAddress(index));
    }

    /** Returns the ID of an edge node that accepts no incoming connections. */
    static NodeId outboundId(int index, long incarnation) {
        return NodeId.outbound(name(index), incarnation);
    }

    static String name(int index) {
        return PREFIX + index;
    }

    static String linkAddress(int index) {
        return index + LINK_PORT_SUFFIX;
    }

    /** Returns the index of a node in the simulation. */
    public static int index(NodeId id) {
        return index(id.name());
    }

    /** The index of the node with this name. */
    static int index(String name) {
        return Integer.parseInt(name, PREFIX.length(), name.length(), 10);
    }

    /** The index of the node at a {@link #linkAddress}. */
    static int indexAt(String linkAddress) {
        return Integer.parseInt(linkAddress, 0, linkAddress.length() - LINK_PORT_SUFFIX.length(), 10);
    }
}
