package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports to the root which peers this node cannot dial, so that the next plan avoids those links. Also remembers these
 * peers for display to operators.
 */
final class DialReports {
    /** A report is repeated after this many failed dials, because it may have been lost, or the root may have changed. */
    private static final int FAILURES_PER_REPORT = 3;

    private static final int PEERS_MAX = 32;

    private final Neighbourhood neighbourhood;
    private final AccessReports accessReports;

    /** When each peer was last reported as unreachable, oldest first. */
    private final Map<NodeId, Long> reportedNanos = new BoundedMap<>(PEERS_MAX);

    DialReports(Neighbourhood neighbourhood, AccessReports accessReports) {
        this.neighbourhood = neighbourhood;
        this.accessReports = accessReports;
    }

    /**
     * Counts a failed dial, and reports it if a report is due. The first failure is reported at once, unless this node
     * has already reached the peer during this transfer. In that case the peer has probably died, and the root learns
     * of that anyway. Such a peer is reported only if dials keep failing.
     */
    void dialFailed(TransferRecord transfer, NodeId peer, long nowNanos) {
        int count = transfer.failedDials.merge(peer, 1, Integer::sum);
        if ((count == 1 && !transfer.reachedPeers.contains(peer)) || count % FAILURES_PER_REPORT == 0) {
            accessReports.reportReachability(new TransferMessage.Reachability(
                    neighbourhood.self, peer, false, Optional.of(isIsolated(transfer))));
            reportedNanos.remove(peer);
            reportedNanos.put(peer, nowNanos);
        }
    }

    /** Whether this node has reached no peer other than its tree neighbours during the transfer. */
    boolean isIsolated(TransferRecord transfer) {
        return neighbourhood.peers().containsAll(transfer.reachedPeers);
    }

    void dialSucceeded(TransferRecord transfer, NodeId peer) {
        transfer.failedDials.remove(peer);
        if (reportedNanos.remove(peer) != null) {
            accessReports.reportReachability(
                    new TransferMessage.Reachability(neighbourhood.self, peer, true, Optional.empty()));
        }
    }

    List<NodeId> unreachablePeers(long nowNanos) {
        reportedNanos.values().removeIf(nanos -> nowNanos - nanos >= FailedDials.RETENTION.toNanos());
        return List.copyOf(reportedNanos.keySet());
    }
}
