package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures this node's receive and send rates for one transfer, and detects a saturated uplink. The uplink counts as
 * saturated if every downstream peer had chunks waiting throughout a measurement window. If there is only one
 * downstream peer, the bottleneck might be that peer's downlink instead.
 */
final class AccessMeter {
    private final TransferState state;
    private boolean windowStarted;
    private long windowStartNanos;
    private long receivedBytes;
    private long sentBytes;

    AccessMeter(TransferState state) {
        this.state = state;
    }

    void recordSent(int bytes) {
        startWindowIfIdle();
        sentBytes += bytes;
    }

    void recordReceived(int bytes) {
        startWindowIfIdle();
        receivedBytes += bytes;
    }

    private void startWindowIfIdle() {
        if (!windowStarted) {
            windowStarted = true;
            windowStartNanos = state.nowNanos;
        }
    }

    /** Sets {@link BulkPeer#uplinkKeptUp} on peers with no waiting chunk, and emits the rates when a window ends. */
    void update() {
        for (BulkPeer link : state.links.values()) {
            link.everPushed |= link.downstream.isPushing();
            link.uplinkKeptUp = link.uplinkKeptUp || (!hasWaitingChunks(link) && countsForSaturation(link));
        }
        if (windowStarted && state.nowNanos - windowStartNanos >= AccessRate.WINDOW_NANOS) {
            emitRatesAndResetPeers();
            windowStarted = false;
            receivedBytes = 0;
            sentBytes = 0;
        }
    }

    /**
     * Whether the peer counts in the saturation test: it is a downstream peer, or was one and now has the whole file. A
     * peer that now takes its chunks from another member is ignored.
     */
    private boolean countsForSaturation(BulkPeer link) {
        return link.downstream.isPushing()
                || (link.everPushed && link.peerHas.nextClearBit(0) >= state.header.chunkCount());
    }

    private boolean hasWaitingChunks(BulkPeer link) {
        return link.downstream.toPushCount() > 0 && !state.load.hasRoom(link);
    }

    private void emitRatesAndResetPeers() {
        List<NodeId> peers = new ArrayList<>();
        boolean allPeersWaited = true;
        for (BulkPeer link : state.links.values()) {
            if (countsForSaturation(link)) {
                peers.add(link.peer);
                allPeersWaited &= !link.uplinkKeptUp;
            }
            link.uplinkKeptUp = false;
        }
        boolean uplinkSaturated = allPeersWaited && !peers.isEmpty();
        Optional<NodeId> soleDownstream =
                uplinkSaturated && peers.size() == 1 ? Optional.of(peers.getFirst()) : Optional.empty();
        state.emit(new TransferEffect.Measured(new AccessRate(
                bitsPerSecond(receivedBytes), bitsPerSecond(sentBytes), uplinkSaturated, soleDownstream)));
    }

    private long bitsPerSecond(long bytes) {
        return (long) (bytes * 8e9 / (state.nowNanos - windowStartNanos));
    }

    long nextWakeNanos() {
        return windowStarted ? windowStartNanos + AccessRate.WINDOW_NANOS : TreeProtocol.NEVER;
    }
}
