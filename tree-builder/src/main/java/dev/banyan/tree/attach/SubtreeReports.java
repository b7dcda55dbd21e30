package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports changes in this node's subtree to the parent. Reports are at least {@link #REPORT_INTERVAL} apart, except
 * that the first report after {@link #reportAll} is due at once.
 */
final class SubtreeReports {
    /** The minimum time between two reports of subtree changes to the parent. */
    static final Duration REPORT_INTERVAL = Duration.ofMillis(50);

    /** The maximum number of membership records in one report. Limits a report to about 16 KiB. */
    private static final int MEMBER_RECORD_LIMIT = 128;

    private static final int NEVER_REPORTED = -1;

    private final AttachContext context;
    private final Place place;
    private final Children children;
    private final SubtreeMembers roster;
    private final Vivaldi vivaldi;
    private long nextReportNanos;
    private int reportedFreeSlots = NEVER_REPORTED;
    private @Nullable Coordinate reportedCoordinate;
    private boolean coordinateDue;
    private int reportedRosterSize;

    SubtreeReports(AttachContext context, Place place, Children children, SubtreeMembers roster, Vivaldi vivaldi) {
        this.context = context;
        this.place = place;
        this.children = children;
        this.roster = roster;
        this.vivaldi = vivaldi;
    }

    /** Schedules a report of the whole subtree, for a parent that is new or has requested one. */
    void reportAll() {
        roster.reportAll();
        reportedFreeSlots = NEVER_REPORTED;
        nextReportNanos = context.now();
    }

    /** Schedules a report if this node's network coordinate has changed since the last report. */
    void reportCoordinate() {
        coordinateDue = !vivaldi.coordinate().equals(reportedCoordinate);
    }

    void tick() {
        NodeId parent = place.parent();
        if (parent == null || !hasChanges() || context.now() < nextReportNanos) {
            return;
        }
        reportedFreeSlots = children.freeSlotsForOrphans();
        reportedCoordinate = vivaldi.coordinate();
        reportedRosterSize = roster.size();
        coordinateDue = false;
        nextReportNanos = context.now() + REPORT_INTERVAL.toNanos();
        List<MembershipRecord> records = new ArrayList<>();
        if (place.mustReportAttachNumber()) {
            place.markAttachNumberReported();
            // Ancestors that see a new attach number expect the whole subtree again, even if the parent is the same.
            roster.reportAll();
            records.add(new MembershipRecord(context.self, place.attachNumber(), Optional.of(parent), false, false));
        }
        records.addAll(roster.takeRecordsToReport(MEMBER_RECORD_LIMIT - records.size()));
        context.sendOnLink(
                parent,
                new AttachMessage.Report(
                        records,
                        context.self.slots(),
                        reportedFreeSlots,
                        reportedCoordinate,
                        Optional.of(reportedRosterSize + 1)));
    }

    long nextWakeNanos() {
        return place.parent() != null && hasChanges() ? nextReportNanos : Long.MAX_VALUE;
    }

    private boolean hasChanges() {
        return coordinateDue
                || place.mustReportAttachNumber()
                || roster.hasRecordsToReport()
                || reportedRosterSize != roster.size()
                || reportedFreeSlots != children.freeSlotsForOrphans();
    }
}
