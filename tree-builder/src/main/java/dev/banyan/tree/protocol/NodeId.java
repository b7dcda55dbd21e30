package dev.banyan.tree.protocol;

import java.util.List;

/**
 * Identifies one incarnation of a node, that is, one run of it. A restart under the same name creates another
 * {@code NodeId} with a larger incarnation number.
 *
 * @param name unique among the running nodes of the cluster; not blank
 * @param incarnation increases with every start of a node of this name; not negative
 * @param address where the node is reached: {@code host:port} of a core node's control channel, or the form
 *     that {@link #edge} or {@link #outbound} creates
 */
public record NodeId(String name, long incarnation, String address) implements Comparable<NodeId> {
    private static final String EDGE_PREFIX = "edge:";

    /** The address of an edge node that only dials out. */
    public static final String OUTBOUND = "outbound";

    public NodeId {
        if (name.isBlank()) {
            throw new IllegalArgumentException("a node name must not be blank");
        }
        if (incarnation < 0) {
            throw new IllegalArgumentException("incarnation of node " + name + " must not be negative: " + incarnation);
        }
    }

    /** Returns the identity of an edge node that accepts links at {@code host:port}. */
    public static NodeId edge(String name, long incarnation, String linkAddress) {
        return new NodeId(name, incarnation, EDGE_PREFIX + linkAddress);
    }

    /** Returns the identity of an edge node that only dials out. */
    public static NodeId outbound(String name, long incarnation) {
        return new NodeId(name, incarnation, OUTBOUND);
    }

    /** Whether the list is strictly ascending, which excludes duplicates. */
    public static boolean areAscending(List<NodeId> nodes) {
        for (int i = 1; i < nodes.size(); i++) {
            if (nodes.get(i - 1).compareTo(nodes.get(i)) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Whether this is an edge node, dialable or not. */
    public boolean isEdge() {
        return hasLinkAddress() || !isDialable();
    }

    /** Whether other nodes can open connections to this node. */
    public boolean isDialable() {
        return !address.equals(OUTBOUND);
    }

    /** Returns {@code host:port} of a core node's control channel or an edge node's link port, or "outbound". */
    public String displayAddress() {
        return hasLinkAddress() ? address.substring(EDGE_PREFIX.length()) : address;
    }

    /**
     * Whether the address has the form {@code edge:host:port}. The address of a core node on a host named "edge" has
     * the same prefix, but no second colon.
     */
    private boolean hasLinkAddress() {
        return address.startsWith(EDGE_PREFIX) && address.indexOf(':', EDGE_PREFIX.length()) >= 0;
    }

    @Override
    public boolean equals(Object other) {
        // Compare the incarnation first: it distinguishes almost any two nodes without a string comparison.
        return this == other
                || (other instanceof NodeId id
                        && incarnation == id.incarnation
                        && name.equals(id.name)
                        && address.equals(id.address));
    }

    @Override
    public int hashCode() {
        // Omit the name and the address to save memory accesses. Two nodes rarely have the same incarnation.
        return Long.hashCode(incarnation * 0x9E3779B97F4A7C15L);
    }

    /**
     * Returns a hash from which members compute the digests of their member lists. It is the same in every process and
     * differs for almost any two nodes.
     */
    public int digest() {
        return 31 * name.hashCode() + Long.hashCode(incarnation);
    }

    @Override
    public int compareTo(NodeId other) {
        // This is a hot path, because many tables are sorted by node ID. In a simulation, equal IDs are the same
        // instance, so the identity check saves all their string comparisons. Simulations would be a tenth slower
        // without that check, and also a tenth slower with a comparator chain.
        if (this == other) {
            return 0;
        }
        int byName = name.compareTo(other.name);
        if (byName != 0) {
            return byName;
        }
        int byIncarnation = Long.compare(incarnation, other.incarnation);
        return byIncarnation != 0 ? byIncarnation : address.compareTo(other.address);
    }

    /** Returns the encoded size in bytes. */
    public int wireBytes() {
        return WireBytes.RECORD + WireBytes.of(name) + WireBytes.of(incarnation) + WireBytes.of(address);
    }

    @Override
    public String toString() {
        return name + "#" + incarnation;
    }
}
