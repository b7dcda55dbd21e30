package dev.banyan.tree.protocol;

/**
 * One life of one node: a restart under the same name is another {@code NodeId} with a larger incarnation.
 *
 * @param name unique within the cluster among the living; not blank
 * @param incarnation grows with every start of a node of this name; not negative
 * @param address where control messages reach the node: {@code host:port} of a core node's control channel, or the form that
 *     {@link #edge} or {@link #outbound} creates
 */
public record NodeId(String name, long incarnation, String address) implements Comparable<NodeId> {
    private static final String EDGE = "edge:";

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
        return new NodeId(name, incarnation, EDGE + linkAddress);
    }

    /** Returns the identity of an edge node that only dials out. */
    public static NodeId outbound(String name, long incarnation) {
        return new NodeId(name, incarnation, OUTBOUND);
    }

    /** Whether this is an edge node, dialable or not. */
    public boolean isEdge() {
        return hasLinkAddress() || !isDialable();
    }

    /** Whether other nodes can open connections to this node. */
    public boolean isDialable() {
        return !address.equals(OUTBOUND);
    }

    /** Returns {@code host:port} of a core node's control channel or of an edge node's link port, or {@code outbound}. */
    public String displayAddress() {
        return hasLinkAddress() ? address.substring(EDGE.length()) : address;
    }

    /** A core node on a host named "edge" has the same prefix, but no second colon. */
    private boolean hasLinkAddress() {
        return address.startsWith(EDGE) && address.indexOf(':', EDGE.length()) >= 0;
    }

    @Override
    public boolean equals(Object other) {
        // The incarnation first, since it tells almost any two nodes apart without a look at their names.
        return this == other
                || (other instanceof NodeId id
                        && incarnation == id.incarnation
                        && name.equals(id.name)
                        && address.equals(id.address));
    }

    @Override
    public int hashCode() {
        // Without the name, which lies elsewhere in memory: hardly two nodes share their incarnation.
        return Long.hashCode(incarnation * 0x9E3779B97F4A7C15L);
    }

    /** For digests that members compare: the same in every process, and another for almost any other node. */
    public int digest() {
        return 31 * name.hashCode() + Long.hashCode(incarnation);
    }

    @Override
    public int compareTo(NodeId other) {
        // Written out, since tables are ordered by this: a chain of comparators costs a simulation a tenth of its time,
        // and so does comparing what is the same object, as it is whenever a simulated table has what it is asked for.
        if (this == other) {
            return 0;
        }
        int byName = name.compareTo(other.name);
        if (byName != 0) {
            return byName;
        }
        int byLife = Long.compare(incarnation, other.incarnation);
        return byLife != 0 ? byLife : address.compareTo(other.address);
    }

    /** How long it is in a message, in bytes. */
    public int wireBytes() {
        return WireBytes.RECORD + WireBytes.of(name) + WireBytes.of(incarnation) + WireBytes.of(address);
    }

    @Override
    public String toString() {
        return name + "#" + incarnation;
    }
}
