package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.NodeId;

/** What members can receive, send and reach, told up the group's tree to its root, whose plans go by it, while there are transfers. */
final class AccessReports {
    /** A smaller change makes no other plan. */
    private static final double CHANGE_SHARE = 0.1;

    private final AccessEstimate estimate = new AccessEstimate();
    private final Neighbourhood neighbourhood;
    private final KnownTransfers transfers;
    private final MemberTracker roster;
    private AccessRate told = AccessRate.UNKNOWN;

    AccessReports(Neighbourhood neighbourhood, KnownTransfers transfers, MemberTracker roster) {
        this.neighbourhood = neighbourhood;
        this.transfers = transfers;
        this.roster = roster;
    }

    /** This node is allowed to send so much from now on; 0 without limit. */
    void limited(long upBitsPerSecond, long nowNanos) {
        estimate.limited(upBitsPerSecond);
        tellOwn(nowNanos);
    }

    /**
     * A transfer has moved bytes for a while. Its first window says nothing, since it began in it, nor does what it moves under a limit
     * of its own.
     */
    void measured(TransferRecord transfer, AccessRate window, boolean busy, long nowNanos) {
        boolean first = !transfer.begun;
        transfer.begun = true;
        if (first || transfer.limit.bitsPerSecond() > 0) {
            return;
        }
        transfer.measured = window;
        transfer.measuredNanos = nowNanos;
        double down = 0;
        double up = 0;
        for (TransferRecord other : transfers.view()) {
            double overlap = overlap(nowNanos - other.measuredNanos);
            down += other.measured.down() * overlap;
            up += other.measured.up() * overlap;
        }
        if (busy) {
            // Only a lower bound of the links' rates, which is no reason for a new plan.
            estimate.add(new AccessRate((long) down, (long) up, false), nowNanos);
            return;
        }
        estimate.add(new AccessRate((long) down, (long) up, window.upFull(), window.onlyTo()), nowNanos);
        AccessRate best = estimate.best(nowNanos);
        boolean otherwiseFull = best.upFull() != told.upFull() || !best.onlyTo().equals(told.onlyTo());
        if (otherwiseFull || differ(best.up(), told.up()) || differ(best.down(), told.down())) {
            tellOwn(nowNanos);
        }
    }

    private static boolean differ(long rate, long told) {
        return Math.abs(rate - told) > CHANGE_SHARE * told;
    }

    /** Windows of transfers begin at any time: the part of one that ended so long ago which lies in the one that ends now. */
    private static double overlap(long agoNanos) {
        return Math.max(0, 1 - (double) agoNanos / AccessRate.WINDOW_NANOS);
    }

    /** Tells the root what this node can receive and send, if it knows. */
    void tellOwn(long nowNanos) {
        AccessRate best = estimate.best(nowNanos);
        boolean silent = told.equals(AccessRate.UNKNOWN) && best.equals(AccessRate.UNKNOWN);
        if (!silent && !transfers.view().isEmpty()) {
            told = best;
            tell(neighbourhood.self, best, nowNanos);
        }
    }

    /** Passes a report toward the root. If it is lost, the next failed dial repeats it. */
    void tell(TransferMessage.Reachability report) {
        if (!roster.told(report)) {
            neighbourhood.tellParent(report);
        }
    }

    /** Goes on to the parent; lost without one: it is told again with the next transfer and to the next parent. */
    void tell(NodeId member, AccessRate rate, long nowNanos) {
        if (!roster.told(member, rate)) {
            neighbourhood.tellParent(new TransferMessage.AccessTold(member, rate));
        }
    }
}
