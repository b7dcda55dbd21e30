package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.backoff.Backoff;

/**
 * Requests a full report from a child whose reported subtree size differs from the size in this node's roster. Ordinary reports
 * carry only changes, so a wrongly removed member might otherwise not be reported again until it moves.
 */
final class RosterAudit {
    /**
     * The duration of a disagreement, in multiples of {@code orphanGrace}, after which a full report is requested. Shorter ones are
     * normal, because a moving member may be counted twice or not at all.
     */
    private static final int GRACE_PERIODS = 2;

    /** Bounds the back-off that applies while full reports do not end the disagreement, as when the roster is full. */
    private static final int DOUBLINGS_MAX = 6;

    /**
     * Measures how long this node and one child have disagreed about the size of the child's subtree. While members
     * move, the two sizes can match briefly although the roster is still wrong. Time in agreement is therefore
     * subtracted from the measured duration instead of resetting it.
     */
    static final class Dispute {
        private boolean isOngoing;
        private long updatedNanos;
        /** The time in disagreement minus the time in agreement, since the last request; never negative. */
        private long netNanos;

        private int backoffDoublings;

        private void update(long nowNanos, boolean disagrees) {
            long elapsedNanos = nowNanos - updatedNanos;
            if (isOngoing) {
                netNanos += elapsedNanos;
            } else if (netNanos > 0 && elapsedNanos < netNanos) {
                netNanos -= elapsedNanos;
            } else {
                netNanos = 0;
                backoffDoublings = 0;
            }
            isOngoing = disagrees;
            updatedNanos = nowNanos;
        }
    }

    private final AttachContext context;
    private final Children children;
    private final SubtreeMembers roster;
    private long wakeNanos = Long.MAX_VALUE;

    RosterAudit(AttachContext context, Children children, SubtreeMembers roster) {
        this.context = context;
        this.children = children;
        this.roster = roster;
    }

    void tick() {
        wakeNanos = Long.MAX_VALUE;
        for (Child child : children.all()) {
            // A reported size of 0 means unknown, which counts as agreement.
            int sizeInRoster = child.reportedSize == 0 ? 0 : roster.size(child.id());
            Dispute dispute = child.dispute;
            dispute.update(context.now(), sizeInRoster != child.reportedSize);
            if (!dispute.isOngoing) {
                continue;
            }
            if (dispute.netNanos >= requestThresholdNanos(dispute)) {
                context.sendOnLink(child.id(), new AttachMessage.ReportAgain(sizeInRoster));
                dispute.backoffDoublings = Math.min(DOUBLINGS_MAX, dispute.backoffDoublings + 1);
                dispute.netNanos = 0;
            }
            wakeNanos = Math.min(wakeNanos, context.now() + requestThresholdNanos(dispute) - dispute.netNanos);
        }
    }

    private long requestThresholdNanos(Dispute dispute) {
        return Backoff.doubled(GRACE_PERIODS * roster.graceNanos(), dispute.backoffDoublings);
    }

    long nextWakeNanos() {
        return wakeNanos;
    }
}
