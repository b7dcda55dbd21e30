package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;

/**
 * Repairs the roster when it disagrees with a child about the size of that child's subtree. Reports carry only changes, so a member that was
 * evicted because its report was late would otherwise stay unknown to the root for as long as it keeps its parent.
 */
final class RosterAudit {
    /** A disagreement must outlast this many grace periods, in which members that are moving may be counted twice or not at all. */
    private static final int GRACES = 2;

    /** Bounds the back-off for a disagreement that a full report does not end, such as a full roster. */
    private static final int DOUBLINGS_MAX = 6;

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
            int known = child.reportedSize == 0 ? 0 : roster.size(child.id());
            if (known == child.reportedSize) {
                child.auditNanos = Long.MAX_VALUE;
                child.audits = 0;
            } else if (child.auditNanos == Long.MAX_VALUE) {
                child.auditNanos = context.now() + GRACES * roster.graceNanos();
            } else if (context.now() >= child.auditNanos) {
                context.sendOnLink(child.id(), new AttachMessage.ReportAgain(known));
                child.audits = Math.min(DOUBLINGS_MAX, child.audits + 1);
                child.auditNanos = context.now() + ((GRACES * roster.graceNanos()) << child.audits);
            }
            wakeNanos = Math.min(wakeNanos, child.auditNanos);
        }
    }

    long nextWakeNanos() {
        return wakeNanos;
    }
}
