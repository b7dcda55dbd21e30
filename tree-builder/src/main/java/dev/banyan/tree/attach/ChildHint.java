package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.Optional;

/**
 * Describes one child of a full node. A full node redirects attach requests to its children as candidate parents.
 *
 * @param rttNanos the round-trip time between the redirecting node and the child
 * @param freeSlots the child's free ordinary slots, including those kept for orphans; this value and {@code coordinate}
 *     are from the child's last report
 * @param subtreeSize the number of members in the child's subtree, including the child
 * @param site the child's site; empty if the protocol version has no sites
 */
public record ChildHint(
        NodeId child,
        long rttNanos,
        int slots,
        int freeSlots,
        int subtreeSize,
        Coordinate coordinate,
        Optional<Site> site) {
    /** Derives the child's position from that of its parent. */
    Position position(Position parent, AttachSettings settings) {
        int freeOrdinarySlots = Math.max(0, freeSlots - settings.orphanSlotsOf(slots));
        return new Position(
                parent.root(),
                parent.attached(),
                parent.delayNanos() + rttNanos / 2,
                freeOrdinarySlots,
                freeSlots,
                coordinate,
                site);
    }
}
