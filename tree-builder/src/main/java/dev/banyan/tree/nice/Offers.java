package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.BuilderPeer;
import dev.banyan.tree.protocol.BuilderState;
import java.util.ArrayList;
import java.util.List;

/** Offers as parents the live peers with a known RTT in this node's {@link Nice} clusters and top super-cluster. */
final class Offers {
    private final NiceState state;
    private final List<Peer> gathered = new ArrayList<>();
    private long pass;

    Offers(NiceState state) {
        this.state = state;
    }

    void emitIfChanged() {
        state.offersDue = false;
        gather();
        if (gathered.size() > BuilderState.CANDIDATE_LIMIT) {
            gathered.sort(BuilderPeer.NEAREST_FIRST);
        }
        // There are no candidates between leaving one cluster and joining another. Keep the previous offer.
        if (!gathered.isEmpty()) {
            state.offer(gathered);
        }
    }

    private void gather() {
        gathered.clear();
        pass++;
        for (Cluster cluster : state.layers) {
            for (int i = 0; i < cluster.size(); i++) {
                gather(cluster.peer(i));
            }
        }
        if (!state.layers.isEmpty()) {
            for (Peer peer : state.layers.get(state.topLayer()).superPeers()) {
                gather(peer);
            }
        }
    }

    private void gather(Peer peer) {
        if (peer.gatherMark != pass && peer.rtt.isKnown() && !peer.gone && !peer.id.equals(state.self)) {
            peer.gatherMark = pass;
            gathered.add(peer);
        }
    }
}
