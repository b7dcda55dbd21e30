package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The peers in this member's {@link Nice} clusters, in their super-clusters, and in the clusters that it probes during a {@link Join}.
 * An entry expires {@link #RETENTION_BEATS} beats (heartbeat intervals) after its last use, which bounds the table.
 */
final class PeerTable {
    private static final long RETENTION_BEATS = 10;

    private final Map<NodeId, Peer> peers = new LinkedHashMap<>();
    private final int rttSampleCount;
    private long currentBeat;
    /** No entry expires before this beat. */
    private long nextExpiryBeat;

    PeerTable(int rttSampleCount) {
        this.rttSampleCount = rttSampleCount;
    }

    /** Returns the node's entry, creating it if necessary, and marks it as used. */
    Peer getOrAdd(NodeId id) {
        Peer peer = peers.computeIfAbsent(id, _ -> new Peer(id, rttSampleCount));
        peer.usedBeat = currentBeat;
        return peer;
    }

    Optional<Peer> find(NodeId id) {
        return Optional.ofNullable(peers.get(id));
    }

    /** Marks the members of the clusters and their super-clusters as used, and removes expired entries. */
    void startBeat(Iterable<Cluster> clusters) {
        currentBeat++;
        for (Cluster cluster : clusters) {
            for (int i = 0; i < cluster.size(); i++) {
                cluster.peer(i).usedBeat = currentBeat;
            }
            for (Peer peer : cluster.superClusterPeers()) {
                peer.usedBeat = currentBeat;
            }
        }
        if (currentBeat >= nextExpiryBeat) {
            removeExpired();
        }
    }

    private void removeExpired() {
        peers.values().removeIf(peer -> peer.usedBeat < currentBeat - RETENTION_BEATS);
        long oldestUsedBeat = currentBeat;
        for (Peer peer : peers.values()) {
            oldestUsedBeat = Math.min(oldestUsedBeat, peer.usedBeat);
        }
        nextExpiryBeat = oldestUsedBeat + RETENTION_BEATS + 1;
    }
}
