package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.WireBytes;
import java.util.Optional;

/**
 * Where a node stands and what it could offer as a parent.
 *
 * @param root the root it follows; empty before it follows any
 * @param attached whether its last beacon is fresh (or it is the root)
 * @param delayNanos delay from the root to it along the tree
 * @param freeSlots children it would still take from joiners
 * @param freeOrphanSlots children it would still take from orphans
 * @param coordinate where it is in the space of round trips
 * @param site absent from a version without sites
 */
public record Position(
        Optional<Member> root,
        boolean attached,
        long delayNanos,
        int freeSlots,
        int freeOrphanSlots,
        Coordinate coordinate,
        Optional<Site> site) {
    /** As version 4 sends it. */
    public Position(
            Optional<Member> root,
            boolean attached,
            long delayNanos,
            int freeSlots,
            int freeOrphanSlots,
            Coordinate coordinate) {
        this(root, attached, delayNanos, freeSlots, freeOrphanSlots, coordinate, Optional.empty());
    }

    /** How long it is in a message, in bytes. */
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

    /** Whether an attach request of that urgency could be accepted. */
    boolean accepts(Urgency urgency) {
        return attached && (urgency == Urgency.ORPHAN ? freeOrphanSlots : freeSlots) > 0;
    }
}
