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
 * that the first report after {@link #beginAnew} is due at once.
 */
final class Reports {
    /** The minimum time between two reports of subtree changes to the parent. */
    static final Duration REPORT_INTERVAL = Duration.ofMillis(50);

    /** The maximum number of membership records in one report. Limits a report to about 16 KiB. */
    private static final int MEMBER_RECORD_LIMIT = 128;

    private static final int NEVER_TOLD = -1;

    private final AttachContext context;
    private final Place place;
    private final Children children;
    private final SubtreeMembers roster;
    private final Vivaldi vivaldi;
    private long nextReportNanos;
    private int toldFreeSlots = NEVER_TOLD;
    private @Nullable Coordinate toldCoordinate;
    private boolean coordinateDue;
    private int toldSize;

    Reports(AttachContext context, Place place, Children children, SubtreeMembers roster, Vivaldi vivaldi) {
        this.context = context;
        this.place = place;
        this.children = children;
        this.roster = roster;
        this.vivaldi = vivaldi;
    }

    /** Schedules a report of the whole subtree, for a parent that is new or has requested one. */
    void beginAnew() {
        roster.reportAllAnew();
        toldFreeSlots = NEVER_TOLD;
        nextReportNanos = context.now();
    }

    /** Schedules a report if this node's network coordinate has changed since the last report. */
    void tellCoordinate() {
        coordinateDue = !vivaldi.coordinate().equals(toldCoordinate);
    }

    void tick() {
        NodeId parent = place.parent();
        if (parent == null || !hasNews() || context.now() < nextReportNanos) {
            return;
        }
        toldFreeSlots = children.freeOrphanSlots();
        toldCoordinate = vivaldi.coordinate();
        toldSize = roster.size();
        coordinateDue = false;
        nextReportNanos = context.now() + REPORT_INTERVAL.toNanos();
        List<MembershipRecord> news = new ArrayList<>();
        if (place.isRenewed()) {
            place.told();
            // Ancestors that see a new attach number expect the whole subtree again, even below the same parent.
            roster.reportAllAnew();
            news.add(new MembershipRecord(context.self, place.attachNumber(), Optional.of(parent), false, false));
        }
        news.addAll(roster.takeNews(MEMBER_RECORD_LIMIT - news.size()));
        context.sendOnLink(
                parent,
                new AttachMessage.Report(
                        news, context.self.slots(), toldFreeSlots, toldCoordinate, Optional.of(toldSize + 1)));
    }

    long nextWakeNanos() {
        return place.parent() != null && hasNews() ? nextReportNanos : Long.MAX_VALUE;
    }

    private boolean hasNews() {
        return coordinateDue
                || place.isRenewed()
                || roster.hasNews()
                || toldSize != roster.size()
                || toldFreeSlots != children.freeOrphanSlots();
    }
}
