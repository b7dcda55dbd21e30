package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures this node's receive and send rates for one transfer, and detects a saturated uplink. The uplink counts as
 * saturated if every downstream peer had chunks waiting throughout a measurement window. With a single such peer, the
 * bottleneck may be that peer's downlink instead.
 */
final class AccessMeter {
    private final TransferState state;
    private boolean begun;
    private long beganNanos;
    private long receivedBytes;
    private long sentBytes;

    AccessMeter(TransferState state) {
        this.state = state;
    }

    void sent(int bytes) {
        begin();
        sentBytes += bytes;
    }

    void received(int bytes) {
        begin();
        receivedBytes += bytes;
    }

    private void begin() {
        if (!begun) {
            begun = true;
            beganNanos = state.nowNanos;
        }
    }

    /** Marks the peers for which no chunk is waiting as {@link BulkPeer#keptUp}, and reports the rates at the end of each window. */
    void update() {
        for (BulkPeer link : state.links.values()) {
            link.everPushed |= link.downstream.isOn();
            link.keptUp = link.keptUp || (!hasWaitingChunks(link) && countsForSaturation(link));
        }
        if (begun && state.nowNanos - beganNanos >= AccessRate.WINDOW_NANOS) {
            report();
            begun = false;
            receivedBytes = 0;
            sentBytes = 0;
        }
    }

    /**
     * Whether the peer counts in the saturation test: it is a downstream peer, or was one and now has the whole file. A
     * peer that now takes its chunks from another member is ignored.
     */
    private boolean countsForSaturation(BulkPeer link) {
        return link.downstream.isOn() || (link.everPushed && link.peerHas.nextClearBit(0) >= state.header.chunkCount());
    }

    private boolean hasWaitingChunks(BulkPeer link) {
        return link.downstream.toPushCount() > 0 && !state.load.hasRoom(link);
    }

    private void report() {
        List<NodeId> peers = new ArrayList<>();
        boolean full = true;
        for (BulkPeer link : state.links.values()) {
            if (countsForSaturation(link)) {
                peers.add(link.peer);
                full &= !link.keptUp;
            }
            link.keptUp = false;
        }
        boolean upFull = full && !peers.isEmpty();
        Optional<NodeId> onlyTo = upFull && peers.size() == 1 ? Optional.of(peers.get(0)) : Optional.empty();
        state.emit(new TransferEffect.Measured(new AccessRate(rate(receivedBytes), rate(sentBytes), upFull, onlyTo)));
    }

    private long rate(long bytes) {
        return (long) (bytes * 8e9 / (state.nowNanos - beganNanos));
    }

    long nextWakeNanos() {
        return begun ? beganNanos + AccessRate.WINDOW_NANOS : TreeProtocol.NEVER;
    }
}
