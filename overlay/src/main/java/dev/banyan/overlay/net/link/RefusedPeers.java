package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.util.Map;
import java.util.Optional;

/**
 * The peers that turned out to be too old after their handshake. Their next handshakes are refused, which makes them back off and show the
 * reason. An upgraded node has a new incarnation, and so is not affected. Thread-safe.
 */
final class RefusedPeers {
    private static final int PEERS_MAX = 1024;

    /** Earliest first. */
    private final Map<NodeId, String> reasons = new BoundedMap<>(PEERS_MAX);

    synchronized void add(NodeId peer, String reason) {
        reasons.put(peer, reason);
    }

    synchronized Optional<String> reasonFor(NodeId peer) {
        return Optional.ofNullable(reasons.get(peer));
    }
}
