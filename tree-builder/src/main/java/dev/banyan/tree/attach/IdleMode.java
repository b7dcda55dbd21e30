package dev.banyan.tree.attach;

import dev.banyan.tree.attach.AttachMessage.Pace;
import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.Optional;

/**
 * Reduces the rate of root heartbeats on idle links. Members report activity towards the root, and a parent tells each
 * child the rate of their link in a {@link Pace}. No link has a higher rate than the link above it. The last two of the
 * following rules override the first two.
 * <ul>
 *   <li>A join, departure or repair restores the full rate on all links, because all tree builders must then run.
 *   <li>Data restores the full rate only on the links between the root and the members that send or receive the data.
 *   <li>The link to a member on a metered connection never has the full rate.
 *   <li>A member that is short of CPU time (starved) reduces the rate in its own subtree, whatever its parent has announced.
 * </ul>
 */
final class IdleMode {
    /** The rate that a child assumes for a new link, and that the root selects while the tree changes. */
    static final Pace FULL_RATE = new Pace(0);

    private static final Optional<Boolean> DATA_ONLY = Optional.of(true);
    /** The full rate for a link that carries data; idle links below it may keep the reduced rate. */
    private static final Pace DATA_RATE = new Pace(0, DATA_ONLY);

    /**
     * The minimum time between two activity reports of the same kind (data or tree change) to the same parent, however
     * many descendants are active. The wait ends early if this node moves, or if the parent announces a reduced rate.
     */
    private static final long REPORT_GAP_NANOS = Duration.ofSeconds(1).toNanos();

    /** How many times ongoing activity is reported per idle timeout ({@link #idleAfterNanos}). */
    private static final int REPORTS_PER_TIMEOUT = 4;

    private final AttachContext context;
    private final Place place;
    private final Children children;
    private final RootDuty rootDuty;
    private final long idleAfterNanos;

    /** The heartbeat rate that the parent has announced; on the root, the rate that it has selected. */
    private Pace announcedPace = FULL_RATE;

    private boolean activityOngoing;
    private long activityReportedAtNanos;
    private long lastTreeChangeNanos;
    private long lastDataActivityNanos = Long.MIN_VALUE;
    private long nextChangeReportNanos = Long.MIN_VALUE;
    private long nextDataReportNanos = Long.MIN_VALUE;

    /** No link to a child becomes idle before this time. */
    private long nextChildIdleNanos = Long.MAX_VALUE;

    IdleMode(AttachContext context, Place place, Children children, RootDuty rootDuty) {
        this.context = context;
        this.place = place;
        this.children = children;
        this.rootDuty = rootDuty;
        this.idleAfterNanos = context.settings.idle().after().toNanos();
    }

    /** Whether the tree has not changed recently. */
    boolean isSettled() {
        return !announcedPace.equals(FULL_RATE);
    }

    /**
     * Records data activity of this node. Ongoing ("lasting") activity is reported periodically until the next call.
     */
    void recordLocalActivity(Input.Activity activity) {
        activityOngoing = activity.lasting();
        reportActivity();
    }

    private void reportActivity() {
        activityReportedAtNanos = context.now();
        recordDataActivity();
    }

    /** Handles a child's report of activity in its subtree. */
    void childReportedActivity(Child child, AttachMessage.Active report) {
        if (report.dataOnly().isEmpty()) {
            treeChanged();
            return;
        }
        child.activeUntilNanos = context.now() + idleAfterNanos;
        recordDataActivity();
        announce(child);
    }

    /** Records a change in this node's subtree, for which the whole tree needs the full rate. */
    void treeChanged() {
        lastTreeChangeNanos = context.now();
        if (place.isRoot()) {
            applyPaceIfChanged(FULL_RATE);
        } else if (context.now() >= nextChangeReportNanos && reportToParent(new AttachMessage.Active())) {
            nextChangeReportNanos = context.now() + REPORT_GAP_NANOS;
        }
    }

    private void recordDataActivity() {
        lastDataActivityNanos = context.now();
        if (place.isRoot()) {
            applyPaceIfChanged(announcedPace.intervalNanos() > 0 ? DATA_RATE : announcedPace);
        } else if (context.now() >= nextDataReportNanos
                && !context.self.isMetered()
                && reportToParent(new AttachMessage.Active(DATA_ONLY))) {
            nextDataReportNanos = context.now() + REPORT_GAP_NANOS;
        }
    }

    private boolean reportToParent(AttachMessage.Active report) {
        NodeId parent = place.parent();
        if (parent == null || (idleAfterNanos == 0 && announcedPace.intervalNanos() == 0)) {
            return false;
        }
        context.sendOnLink(parent, report);
        return true;
    }

    /**
     * Restores the full rate after this node has got a new parent or has become the root.
     *
     * @param isOptimisation whether the node merely moved to a better position, which does not restore the full rate in
     *     the rest of the tree
     */
    void placeChanged(boolean isOptimisation) {
        applyPaceIfChanged(FULL_RATE);
        rootDuty.markAllChildrenDue();
        restartReporting();
        if (!isOptimisation) {
            treeChanged();
        }
    }

    /** Adopts the heartbeat rate that the parent has announced. */
    void paceAnnounced(Pace announced) {
        applyPaceIfChanged(announced);
        if (announced.intervalNanos() > 0) {
            restartReporting();
        }
    }

    private void restartReporting() {
        nextChangeReportNanos = context.now();
        nextDataReportNanos = context.now();
        if (activityOngoing) {
            reportActivity();
        }
    }

    void setStarved(boolean nowStarved) {
        if (context.starved && !nowStarved) {
            context.recoveredNanos = context.now();
        }
        context.starved = nowStarved;
        applyPace(announcedPace);
    }

    /** Sends a new child the rate of its link, unless that is {@link #FULL_RATE}, which the child assumes. */
    void announceToNewChild(NodeId node) {
        Child child = children.get(node);
        if (child != null) {
            announce(child);
        }
    }

    /**
     * Forwards a newly received heartbeat to the children for which one is due.
     *
     * @param wasCutOff whether this node was cut off from the root until this heartbeat; its children may be cut off
     *     too, so all of them get the heartbeat
     */
    void forwardHeartbeat(AttachMessage.RootHeartbeat heartbeat, boolean wasCutOff) {
        if (wasCutOff) {
            rootDuty.markAllChildrenDue();
        }
        rootDuty.passOnHeartbeat(heartbeat, announcedPace.intervalNanos());
    }

    private long reducedIntervalNanos() {
        return Math.max(
                context.settings.idle().beaconInterval().toNanos(),
                context.settings.beaconInterval().toNanos());
    }

    private void applyPaceIfChanged(Pace pace) {
        if (!pace.equals(announcedPace)) {
            applyPace(pace);
        }
    }

    private void applyPace(Pace pace) {
        announcedPace = pace;
        long effectiveNanos =
                context.starved && pace.intervalNanos() == 0 ? reducedIntervalNanos() : pace.intervalNanos();
        if (effectiveNanos != place.idleIntervalNanos()) {
            place.setIdleInterval(effectiveNanos);
            if (effectiveNanos == 0 && place.isRoot()) {
                rootDuty.makeHeartbeatDue();
            }
        }
        announceAll();
    }

    private void announceAll() {
        nextChildIdleNanos = Long.MAX_VALUE;
        children.all().forEach(this::announce);
    }

    private void announce(Child child) {
        Pace pace = paceOf(child);
        if (pace.equals(DATA_RATE) && idleAfterNanos > 0) {
            nextChildIdleNanos = Math.min(nextChildIdleNanos, child.activeUntilNanos);
        }
        if (!pace.equals(child.pace)) {
            child.pace = pace;
            context.sendOnLink(child.id(), pace);
        }
    }

    private Pace paceOf(Child child) {
        if (child.member.isMetered()) {
            return new Pace(Math.max(place.idleIntervalNanos(), IdleSettings.METERED_INTERVAL.toNanos()));
        }
        if (place.isIdle()) {
            return new Pace(place.idleIntervalNanos());
        }
        return isSettled() && idleAfterNanos > 0 && context.now() >= child.activeUntilNanos
                ? new Pace(reducedIntervalNanos())
                : announcedPace;
    }

    /**
     * Returns the time of the next call to {@link #tick}. It omits the time at which the root lowers the heartbeat
     * rate, because the root is ticked for every heartbeat anyway.
     */
    long nextWakeNanos() {
        return Math.min(nextChildIdleNanos, activityReportDueNanos());
    }

    private long activityReportDueNanos() {
        return activityOngoing && idleAfterNanos > 0
                ? activityReportedAtNanos + idleAfterNanos / REPORTS_PER_TIMEOUT
                : Long.MAX_VALUE;
    }

    void tick() {
        if (context.now() >= activityReportDueNanos()) {
            reportActivity();
        }
        if (context.now() >= nextChildIdleNanos) {
            announceAll();
        }
        if (place.isRoot() && idleAfterNanos > 0 && context.now() - lastTreeChangeNanos >= idleAfterNanos) {
            applyPaceIfChanged(
                    lastDataActivityNanos > context.now() - idleAfterNanos
                            ? DATA_RATE
                            : new Pace(reducedIntervalNanos()));
        }
    }
}
