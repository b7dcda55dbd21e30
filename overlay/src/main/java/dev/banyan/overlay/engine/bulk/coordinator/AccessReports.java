package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.NodeId;

/**
 * Reports the members' download and upload rates, and their failed dials (attempts to connect to a peer), to the root
 * of the tree while transfers are active. The root uses the reports to plan which members relay a transfer to which
 * others.
 */
final class AccessReports {
    /** The smallest relative change of a rate that is reported. A smaller one would not change the plan. */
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

    /** Sets this node's upload limit, where 0 means no limit, and then calls {@link #tellOwn}. */
    void limited(long upBitsPerSecond, long nowNanos) {
        estimate.limited(upBitsPerSecond);
        tellOwn(nowNanos);
    }

    /**
     * Records the rates of one transfer in one measurement window, a period of {@link AccessRate#WINDOW_NANOS}. Ignores
     * the transfer's first window, because the transfer was active for only a part of it. Also ignores transfers that
     * have their own rate limit.
     *
     * @param busy whether the transfer had to wait for a CPU during the window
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
            // The CPU may have limited these rates. They are only a lower bound of the network's rates, so they are
            // recorded but trigger no report.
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

    /** Returns this node's best recent rates. */
    AccessRate own(long nowNanos) {
        return estimate.best(nowNanos);
    }

    private static boolean differ(long rate, long told) {
        return Math.abs(rate - told) > CHANGE_SHARE * told;
    }

    /**
     * Returns the fraction of an earlier window that overlaps the window ending now. The windows of different transfers
     * are not aligned.
     */
    private static double overlap(long agoNanos) {
        return Math.max(0, 1 - (double) agoNanos / AccessRate.WINDOW_NANOS);
    }

    /**
     * Reports this node's rates to the root if a transfer is active. Unknown rates are reported only if the previous
     * report had known rates.
     */
    void tellOwn(long nowNanos) {
        AccessRate best = estimate.best(nowNanos);
        boolean silent = told.equals(AccessRate.UNKNOWN) && best.equals(AccessRate.UNKNOWN);
        if (!silent && !transfers.view().isEmpty()) {
            told = best;
            tell(neighbourhood.self, best, nowNanos);
        }
    }

    /**
     * Passes the outcome of a dial toward the root. If the report of a failure is lost, the member that dialled reports
     * it again after further failed dials.
     */
    void tell(TransferMessage.Reachability report) {
        if (!roster.told(report)) {
            neighbourhood.tellParent(report);
        }
    }

    /**
     * Passes a member's rates toward the root. The report is dropped if this node has no parent and is not the root.
     * The member reports its rates again when its next transfer begins or when it gets a new parent.
     */
    void tell(NodeId member, AccessRate rate, long nowNanos) {
        if (!roster.told(member, rate)) {
            neighbourhood.tellParent(new TransferMessage.AccessTold(member, rate));
        }
    }
}
