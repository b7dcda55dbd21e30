package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;

/**
 * Slows the root heartbeat down while nothing happens in the tree. Members report activity towards the root, which
 * decides for the whole tree and announces each change with a {@link AttachMessage.Pace}. A member that is short of
 * CPU time slows its own subtree down in the same way, whatever the root has decided.
 */
final class IdleMode {
    /** The minimum time between two reports to one parent, however many descendants are active. */
    private static final long REPORT_GAP_NANOS = Duration.ofSeconds(1).toNanos();

    /** How often lasting activity is reported within the time after which the tree would become idle. */
    private static final int REPORTS_PER_TIMEOUT = 4;

    private final AttachContext context;
    private final Place place;
    private final RootDuty rootDuty;
    private final long afterNanos;
    private boolean lasting;

    /** The interval that the parent has announced, or that this root has decided on; 0 for the full rate. */
    private long givenNanos;

    private long forwardedNanos = Long.MIN_VALUE;
    private long activeAtNanos;
    private long nextReportNanos = Long.MIN_VALUE;

    IdleMode(AttachContext context, Place place, RootDuty rootDuty) {
        this.context = context;
        this.place = place;
        this.rootDuty = rootDuty;
        this.afterNanos = context.settings.idle().after().toNanos();
    }

    /** Records activity of the host, which continues until the next call if it is {@code lasting}. */
    void hostActive(boolean nowLasting) {
        lasting = nowLasting;
        active();
    }

    /** Records that something in this node's subtree needs the full rate now. */
    void active() {
        activeAtNanos = context.now();
        NodeId parent = place.parent();
        if (place.isRoot()) {
            pace(0);
        } else if (parent != null && context.now() >= nextReportNanos && (afterNanos > 0 || givenNanos > 0)) {
            nextReportNanos = context.now() + REPORT_GAP_NANOS;
            context.sendOnLink(parent, new AttachMessage.Active());
        }
    }

    /**
     * This node has a new parent, or has become the root. It runs at the full rate until a parent says otherwise.
     *
     * @param optimisation whether it merely moved to a better position, which does not wake the tree
     */
    void placeChanged(boolean optimisation) {
        pace(0);
        forwardedNanos = Long.MIN_VALUE;
        nextReportNanos = context.now();
        if (lasting || !optimisation) {
            active();
        }
    }

    /** Adopts the parent's pace. */
    void announced(AttachMessage.Pace announced) {
        pace(announced.intervalNanos());
        if (givenNanos > 0) {
            nextReportNanos = context.now();
            if (lasting) {
                active();
            }
        }
    }

    void starved(boolean nowStarved) {
        if (context.starved && !nowStarved) {
            context.recoveredNanos = context.now();
        }
        context.starved = nowStarved;
        pace(givenNanos);
    }

    /** Whether to forward the heartbeat that has just arrived. A member that is slower than its parent skips most of them. */
    boolean forwardsHeartbeat(boolean reattaches) {
        boolean due = reattaches
                || place.idleIntervalNanos() == givenNanos
                || forwardedNanos <= context.now() - place.idleIntervalNanos();
        if (due) {
            forwardedNanos = context.now();
        }
        return due;
    }

    private long slowNanos() {
        return Math.max(
                context.settings.idle().beaconInterval().toNanos(),
                context.settings.beaconInterval().toNanos());
    }

    private void pace(long intervalNanos) {
        givenNanos = intervalNanos;
        long effectiveNanos = context.starved && intervalNanos == 0 ? slowNanos() : intervalNanos;
        if (effectiveNanos != place.idleIntervalNanos()) {
            place.pace(effectiveNanos);
            rootDuty.passOn(new AttachMessage.Pace(effectiveNanos));
            if (effectiveNanos == 0 && place.isRoot()) {
                rootDuty.beatNow();
            }
        }
    }

    /** The root needs no timer to become idle, because it wakes for every heartbeat. */
    long nextWakeNanos() {
        return lasting && afterNanos > 0 ? activeAtNanos + afterNanos / REPORTS_PER_TIMEOUT : Long.MAX_VALUE;
    }

    void tick() {
        if (context.now() >= nextWakeNanos()) {
            active();
        }
        if (place.isRoot() && afterNanos > 0 && context.now() - activeAtNanos >= afterNanos) {
            pace(slowNanos());
        }
    }
}
