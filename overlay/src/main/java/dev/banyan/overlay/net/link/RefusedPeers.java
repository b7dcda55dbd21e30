package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.util.Map;
import java.util.Optional;

/**
 * The peers whose release was found to be too old only after a successful handshake. Their later handshakes are refused, so
 * that these peers back off and report the reason. An upgraded node has a new incarnation, and so is not affected. Thread-safe.
 */
final class RefusedPeers {
    private static final int PEERS_MAX = 1024;

    /** The reason for refusing each peer. When the map is full, the oldest entry is evicted. */
    private final Map<NodeId, String> reasons = new BoundedMap<>(PEERS_MAX);

    synchronized void add(NodeId peer, String reason) {
        reasons.put(peer, reason);
    }

    synchronized Optional<String> reasonFor(NodeId peer) {
        return Optional.ofNullable(reasons.get(peer));
    }
}
