package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.WireBytes;
import java.util.Optional;

/**
 * What a full parent tells of one of its children to a node that it redirects.
 *
 * @param rttNanos between the parent and the child
 * @param slots all slots of the child
 * @param freeSlots slots of the child that are free, as last reported
 * @param subtreeSize members in the child's subtree, itself included
 * @param coordinate where the child was when it last reported
 * @param site absent from a version without sites
 */
public record ChildHint(
        NodeId child,
        long rttNanos,
        int slots,
        int freeSlots,
        int subtreeSize,
        Coordinate coordinate,
        Optional<Site> site) {
    /** As version 4 sends it. */
    public ChildHint(NodeId child, long rttNanos, int slots, int freeSlots, int subtreeSize, Coordinate coordinate) {
        this(child, rttNanos, slots, freeSlots, subtreeSize, coordinate, Optional.empty());
    }

    /** Where the child stands if its parent stands there. */
    Position position(Position parent, AttachSettings settings) {
        int open = Math.max(0, freeSlots - settings.orphanSlotsOf(slots));
        return new Position(
                parent.root(),
                parent.attached(),
                parent.delayNanos() + rttNanos / 2,
                open,
                freeSlots,
                coordinate,
                site);
    }

    int wireBytes() {
        return WireBytes.RECORD
                + child.wireBytes()
                + WireBytes.of(rttNanos)
                + WireBytes.of(slots)
                + WireBytes.of(freeSlots)
                + WireBytes.of(subtreeSize)
                + coordinate.wireBytes()
                + WireBytes.of(site, Site::wireBytes);
    }
}
