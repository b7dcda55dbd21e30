package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.NodeId;

/**
 * Reports the members' download and upload rates, and the outcomes of their connection attempts (dials), to the root of
 * the group's tree while transfers are active. The root uses the reports to plan the trees along which chunks are sent.
 */
final class AccessReports {
    /** The smallest relative change of a rate that is reported. A smaller one would not change the plan. */
    private static final double REPORTED_CHANGE_MIN = 0.1;

    private final AccessRateEstimator estimator = new AccessRateEstimator();
    private final Neighbourhood neighbourhood;
    private final KnownTransfers transfers;
    private final MemberTracker roster;
    private AccessRate reported = AccessRate.UNKNOWN;

    AccessReports(Neighbourhood neighbourhood, KnownTransfers transfers, MemberTracker roster) {
        this.neighbourhood = neighbourhood;
        this.transfers = transfers;
        this.roster = roster;
    }

    /** Sets this node's upload limit (0 for none), and reports its rates. */
    void setUploadLimit(long upBitsPerSecond, long nowNanos) {
        estimator.setUpLimit(upBitsPerSecond);
        reportOwnRates(nowNanos);
    }

    /**
     * Records the rates of one transfer in one measurement window. Ignores the transfer's first window, because the
     * transfer was active for only a part of it. Also ignores transfers that have their own rate limit.
     *
     * @param wasCpuBound whether the transfer had to wait for a CPU during the window
     */
    void recordWindow(TransferRecord transfer, AccessRate window, boolean wasCpuBound, long nowNanos) {
        boolean isFirstWindow = !transfer.hasFirstRateWindowEnded;
        transfer.hasFirstRateWindowEnded = true;
        if (isFirstWindow || transfer.limit.bitsPerSecond() > 0) {
            return;
        }
        transfer.measuredRate = window;
        transfer.measuredNanos = nowNanos;
        double down = 0;
        double up = 0;
        for (TransferRecord other : transfers.readOnlyView()) {
            double overlap = overlap(nowNanos - other.measuredNanos);
            down += other.measuredRate.down() * overlap;
            up += other.measuredRate.up() * overlap;
        }
        if (wasCpuBound) {
            // The CPU may have limited these rates, so they are recorded as a lower bound, and trigger no report.
            estimator.add(new AccessRate((long) down, (long) up, false), nowNanos);
            return;
        }
        estimator.add(new AccessRate((long) down, (long) up, window.upFull(), window.onlyTo()), nowNanos);
        AccessRate best = estimator.estimate(nowNanos);
        boolean saturationChanged =
                best.upFull() != reported.upFull() || !best.onlyTo().equals(reported.onlyTo());
        if (saturationChanged
                || differSignificantly(best.up(), reported.up())
                || differSignificantly(best.down(), reported.down())) {
            reportOwnRates(nowNanos);
        }
    }

    AccessRate ownRates(long nowNanos) {
        return estimator.estimate(nowNanos);
    }

    private static boolean differSignificantly(long rate, long reported) {
        return Math.abs(rate - reported) > REPORTED_CHANGE_MIN * reported;
    }

    /**
     * Returns the fraction of an earlier window that overlaps the window ending now. The windows of different transfers
     * are not aligned.
     */
    private static double overlap(long ageNanos) {
        return Math.max(0, 1 - (double) ageNanos / AccessRate.WINDOW_NANOS);
    }

    /**
     * Reports this node's rates to the root if a transfer is active. Unknown rates are reported only if the previous
     * report had known rates.
     */
    void reportOwnRates(long nowNanos) {
        AccessRate best = estimator.estimate(nowNanos);
        boolean staysUnknown = reported.equals(AccessRate.UNKNOWN) && best.equals(AccessRate.UNKNOWN);
        if (!staysUnknown && !transfers.readOnlyView().isEmpty()) {
            reported = best;
            reportRate(neighbourhood.self, best, nowNanos);
        }
    }

    /** Passes a dial's outcome toward the root. If this message is lost, later failed dials send it again. */
    void reportReachability(TransferMessage.Reachability report) {
        if (!roster.recordReachability(report)) {
            neighbourhood.sendToParent(report);
        }
    }

    /**
     * Passes a member's rates toward the root. The report is dropped if this node has no parent and is not the root.
     * The member reports its rates again when its next transfer begins or when it gets a new parent.
     */
    void reportRate(NodeId member, AccessRate rate, long nowNanos) {
        if (!roster.recordRate(member, rate)) {
            neighbourhood.sendToParent(new TransferMessage.AccessTold(member, rate));
        }
    }
}
