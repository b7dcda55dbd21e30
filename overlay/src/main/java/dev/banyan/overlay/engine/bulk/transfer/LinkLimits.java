package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.LinkRole;
import java.util.Optional;

/**
 * Bounds the number of links of one transfer. Each class of peers has its own limit, so that the recipients that this
 * node serves cannot displace the links over which it receives the file. The classes are outbound-only recipients
 * (which accept no connections), other peers that have dialled this node from another site, and the rest.
 */
final class LinkLimits {
    /**
     * The factor by which the limit is higher for links that peers in other sites have dialled. A central site may
     * serve many branch sites, whose links are much slower than its own network connection.
     */
    private static final int OTHER_SITES_FACTOR = 4;

    private enum PeerClass {
        ORDINARY,
        OUTBOUND_RECIPIENT,
        FROM_OTHER_SITE
    }

    private LinkLimits() {}

    /** Whether this link's class has room for it. The first link to a planned parent is always admitted. */
    static boolean admits(TransferState state, BulkPeer link) {
        PeerClass linkClass = classOf(link);
        long count = state.links.values().stream()
                .filter(other -> classOf(other) == linkClass)
                .count();
        return count < limitFor(state, link)
                || (state.plannedParents.contains(Optional.of(link.peer))
                        && state.links.values().stream().noneMatch(other -> other.peer.equals(link.peer)));
    }

    static int limitFor(TransferState state, BulkPeer link) {
        int factor = classOf(link) == PeerClass.FROM_OTHER_SITE ? OTHER_SITES_FACTOR : 1;
        return factor * state.settings.linkLimit() + (state.isSource ? state.header.sourcePeerCount() : 0);
    }

    private static PeerClass classOf(BulkPeer link) {
        if (!link.peer.isDialable() && !link.toSource) {
            return PeerClass.OUTBOUND_RECIPIENT;
        }
        return link.remote && link.role == LinkRole.CHILD ? PeerClass.FROM_OTHER_SITE : PeerClass.ORDINARY;
    }
}
