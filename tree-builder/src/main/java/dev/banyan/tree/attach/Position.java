package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.Site;
import java.util.Optional;

/**
 * A node's position in the tree and its capacity as a parent.
 *
 * @param root the root of the node's tree; empty if it has none yet
 * @param attached whether the node is the root, or has a parent and a recent root heartbeat
 * @param delayNanos the delay from the root along the tree. A metered node other than the root reports it with a fixed
 *     penalty added
 * @param freeSlots the slots available to nodes that join or move voluntarily. Only the kind of slot that the asking
 *     peer needs (ordinary, outbound or NAT) is counted
 * @param freeOrphanSlots the slots available to orphans, including those counted in {@code freeSlots}
 * @param site the node's site; empty if the protocol version in use does not carry sites
 */
public record Position(
        Optional<Member> root,
        boolean attached,
        long delayNanos,
        int freeSlots,
        int freeOrphanSlots,
        Coordinate coordinate,
        Optional<Site> site) {
    /** Whether the node could accept an attach request of the given urgency. */
    boolean accepts(Urgency urgency) {
        return attached && (urgency == Urgency.ORPHAN ? freeOrphanSlots : freeSlots) > 0;
    }
}
