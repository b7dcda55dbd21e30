package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.WireBytes;
import java.util.Optional;

/**
 * A node's position in the tree and its capacity as a parent. A <i>slot</i> is the capacity for one child.
 *
 * @param root the root of the node's tree; empty if the node has none yet
 * @param attached whether the node is the root, or has a parent and has recently received a heartbeat from the root
 * @param delayNanos the delay from the root to the node along the tree. Unless it is the root, a node on a metered
 *     connection adds a fixed penalty to this delay, so that other nodes prefer unmetered parents
 * @param freeSlots the slots available to nodes that join or move voluntarily
 * @param freeOrphanSlots the slots available to nodes that have lost their parent or must leave it, including those
 *     counted in {@code freeSlots}
 * @param coordinate the node's network coordinate, which predicts round-trip times
 * @param site the set of nearby members to which the node belongs, such as its data centre; empty for a protocol
 *     version without sites
 */
public record Position(
        Optional<Member> root,
        boolean attached,
        long delayNanos,
        int freeSlots,
        int freeOrphanSlots,
        Coordinate coordinate,
        Optional<Site> site) {
    /** Creates a position without a site. */
    public Position(
            Optional<Member> root,
            boolean attached,
            long delayNanos,
            int freeSlots,
            int freeOrphanSlots,
            Coordinate coordinate) {
        this(root, attached, delayNanos, freeSlots, freeOrphanSlots, coordinate, Optional.empty());
    }

    /** Returns the encoded size in bytes. */
    int wireBytes() {
        return WireBytes.RECORD
                + WireBytes.of(root, Member::wireBytes)
                + WireBytes.FLAG
                + WireBytes.of(delayNanos)
                + WireBytes.of(freeSlots)
                + WireBytes.of(freeOrphanSlots)
                + coordinate.wireBytes()
                + WireBytes.of(site, Site::wireBytes);
    }

    /**
     * Whether the node could accept a request of the given urgency from another node that wants to become its child.
     */
    boolean accepts(Urgency urgency) {
        return attached && (urgency == Urgency.ORPHAN ? freeOrphanSlots : freeSlots) > 0;
    }
}
