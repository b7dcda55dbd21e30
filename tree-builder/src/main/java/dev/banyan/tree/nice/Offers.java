package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.BuilderPeer;
import dev.banyan.tree.protocol.BuilderState;
import java.util.ArrayList;
import java.util.List;

/** Offers as parents the live, measured peers in this member's clusters and its highest cluster's super-cluster. */
final class Offers {
    private final NiceState state;
    private final List<Peer> candidates = new ArrayList<>();
    private long gatherPassNumber;

    Offers(NiceState state) {
        this.state = state;
    }

    void emitIfChanged() {
        state.offersDue = false;
        gather();
        if (candidates.size() > BuilderState.CANDIDATE_LIMIT) {
            candidates.sort(BuilderPeer.NEAREST_FIRST);
        }
        // There are no candidates between leaving one cluster and joining another. Keep the previous offer.
        if (!candidates.isEmpty()) {
            state.offer(candidates);
        }
    }

    private void gather() {
        candidates.clear();
        gatherPassNumber++;
        for (Cluster cluster : state.layers) {
            for (int i = 0; i < cluster.size(); i++) {
                gather(cluster.peer(i));
            }
        }
        if (!state.layers.isEmpty()) {
            for (Peer peer : state.layers.get(state.topLayer()).superClusterPeers()) {
                gather(peer);
            }
        }
    }

    /** Adds a live, measured peer to {@link #candidates}, at most once per pass. */
    private void gather(Peer peer) {
        if (peer.gatheredInPass != gatherPassNumber
                && peer.rtt.isKnown()
                && !peer.gone
                && !peer.id.equals(state.self)) {
            peer.gatheredInPass = gatherPassNumber;
            candidates.add(peer);
        }
    }
}
