package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/** A core node's view of its cluster, for serving edge nodes. Any thread; no method blocks. */
public interface CoreCluster {
    /**
     * A core node.
     *
     * @param controlAddress {@code host:port} of its Pekko remoting, as in its {@link NodeId}
     * @param linkAddress {@code host:port} of its link port
     */
    record Core(String name, String controlAddress, String linkAddress) {}

    /** Returns the core nodes whose link addresses are known, including this one, in a stable order. */
    List<Core> cores();

    /** Whether edge nodes have been admitted to the cluster. */
    boolean hasEdges();

    /** Whether a member has yet to answer a discovery probe, perhaps because it still uses this node's old address. */
    default boolean awaitsResponses() {
        return false;
    }

    /** Whether the node at this control address is a member that runs a release which this node refuses. */
    default boolean isOutdatedMember(String controlAddress) {
        return false;
    }

    /** Returns why edge nodes cannot be admitted yet, as a message for their operator; empty if they can. */
    Optional<String> edgeRefusalReason();

    /**
     * Admits an edge node if possible; {@link #hasEdges} is true from then on.
     *
     * @return the {@link #edgeRefusalReason}, if any
     */
    Optional<String> admitEdge();
}
