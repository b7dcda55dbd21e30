package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Spreads a stripe over several links if packet loss keeps a single connection from using the available bandwidth.
 *
 * <p>The parent, which sends the stripe, detects the loss. The child opens the additional links and splits each of its
 * stripes into {@link #LINKS_PER_PEER} smaller ones. That needs no new plan, because the child states its own stripe
 * count in each {@link BulkFrame.Upstream}.
 */
public final class ParallelLinks {
    /** The number of links to one peer, including the first. */
    public static final int LINKS_PER_PEER = 4;

    /** The maximum number of peers with parallel links, in each direction. */
    private static final int PEERS_MAX = 4;

    /**
     * Stripes are split only if the plan has at most this many. A larger plan already uses enough connections. Also,
     * more stripes can need more memory, because the receive window holds at least two chunks per stripe.
     */
    private static final int STRIPES_MAX = 8;

    private final TransferState state;
    private final Set<NodeId> lossyChildren = new TreeSet<>();
    private final Set<NodeId> lossyParents = new TreeSet<>();
    private List<Optional<NodeId>> plannedParents = List.of();

    ParallelLinks(TransferState state) {
        this.state = state;
    }

    /** Marks a link as limited by packet loss, to tell the child, unless {@link #PEERS_MAX} other peers are marked. */
    void recordLossLimit(BulkPeer link) {
        if (lossyChildren.size() < PEERS_MAX) {
            lossyChildren.add(link.peer);
        }
        link.lossy = lossyChildren.contains(link.peer);
    }

    void setPlannedParents(List<Optional<NodeId>> parents) {
        plannedParents = parents;
    }

    /** Returns the parent of each stripe. If the stripes are split, the list has an entry for each smaller stripe. */
    List<Optional<NodeId>> parents() {
        int splitFactor = lossyParents.isEmpty() || plannedParents.size() > STRIPES_MAX ? 1 : LINKS_PER_PEER;
        return Collections.nCopies(splitFactor, plannedParents).stream()
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Requests parallel links to the parents that have newly reported packet loss, within the limits {@link #PEERS_MAX}
     * and {@link #STRIPES_MAX}. A parent that cannot be dialled is skipped. Returns true if no parent was selected
     * before this call and one is now, because {@link #parents} then starts to split the stripes.
     */
    boolean update() {
        boolean wasEmpty = lossyParents.isEmpty();
        for (BulkPeer link : state.links.values()) {
            boolean isNew = link.status.lossy()
                    && lossyParents.size() < PEERS_MAX
                    && plannedParents.size() <= STRIPES_MAX
                    && link.peer.isDialable()
                    && plannedParents.contains(Optional.of(link.peer))
                    && lossyParents.add(link.peer);
            if (isNew && usableLinks(link.peer).size() == 1) {
                state.emit(new TransferEffect.ParallelLinksWanted(link.peer));
            }
        }
        return wasEmpty && !lossyParents.isEmpty();
    }

    /**
     * Returns the parallel link on which to request the stripe from the parent. Returns null if this node uses no
     * parallel links to that parent, or if they are not all usable.
     */
    @Nullable
    BulkPeer linkOf(int stripe, NodeId parent) {
        List<BulkPeer> links = lossyParents.contains(parent) ? usableLinks(parent) : List.of();
        return links.size() < LINKS_PER_PEER ? null : links.get(stripe / plannedParents.size());
    }

    private List<BulkPeer> usableLinks(NodeId peer) {
        return state.links.values().stream()
                .filter(link -> link.isUsable() && link.peer.equals(peer))
                .toList();
    }
}
