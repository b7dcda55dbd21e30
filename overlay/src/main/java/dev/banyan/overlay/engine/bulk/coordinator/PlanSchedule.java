package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.PairReachability;
import dev.banyan.overlay.engine.bulk.plan.PlanJob;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.plan.StripePlanner;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the root checks whether a transfer needs a new plan. Each check is a {@link PlanJob}, and only one runs
 * at a time.
 *
 * <p>The <em>interval</em> is the setting {@code banyan.bulk.plan-interval}, or a multiple of it if the group is large
 * or the root is short of CPU time. After a change of the roster, a check is due once one interval has passed since the
 * last plan and a tenth of an interval since the last check. After a change of the members' measured download or upload
 * rates, a check is due one interval after the last check.
 */
final class PlanSchedule {
    private static final long NEVER_YET = Long.MIN_VALUE;
    /** The maximum number of checks that roster changes cause per interval, because thousands may join at once. */
    private static final int CHECKS_PER_INTERVAL = 10;

    /**
     * The configured interval is multiplied by the number of members divided by this constant. The factor is at least 1
     * and at most {@link #SIZE_FACTOR_MAX}. Each plan costs every member some work, so large groups get fewer plans.
     */
    private static final int MEMBERS_PER_INTERVAL = 100;

    private static final int SIZE_FACTOR_MAX = 10;

    /**
     * The factor by which the interval grows while the root is short of CPU time. Decoding plans is a large part of the
     * load on overloaded members. Overloaded members lose their tree links and reattach, which changes the roster and
     * causes further plans.
     */
    private static final int STARVED_FACTOR = 6;

    private final StripePlanner planner;
    private final long configuredIntervalNanos;
    private long intervalNanos;
    private boolean rosterChanged = true;
    private boolean ratesChanged;
    private boolean planSuperseded;

    private long lastCheckNanos = NEVER_YET;
    private long lastPlanNanos = NEVER_YET;
    private long dialReportsAwaitedUntilNanos = NEVER_YET;

    /**
     * When the next check is due, if the last job needed a new plan but deferred it until
     * {@link PlanJob#deferralIntervals} intervals after the previous plan.
     */
    private long deferredUntilNanos = TreeProtocol.NEVER;

    private @Nullable PlanJob runningJob;

    PlanSchedule(StripePlanner planner, long intervalNanos) {
        this.planner = planner;
        this.configuredIntervalNanos = intervalNanos;
        this.intervalNanos = intervalNanos;
    }

    void rosterChanged() {
        rosterChanged = true;
    }

    /**
     * Forces a new plan, because another root has issued a plan that is newer than this node's. In a large plan, each
     * member asks the current root for the part that concerns it. This node cannot supply the parts of a plan that it
     * did not make.
     */
    void planSuperseded() {
        planSuperseded = true;
        rosterChanged = true;
    }

    /**
     * Like {@link #rosterChanged()}, but delays the check by half the configured interval, unless a roster change is
     * already pending. The failing dials of one plan time out at about the same time, so more failure reports usually
     * follow. A plan made after the first report would use connections that the later reports rule out.
     */
    void reachabilityChanged(long nowNanos) {
        if (!rosterChanged) {
            dialReportsAwaitedUntilNanos = nowNanos + configuredIntervalNanos / 2;
        }
        rosterChanged = true;
    }

    void ratesChanged() {
        ratesChanged = true;
    }

    /** Sets which pairs of members can connect. Call only just before {@link #startJob}, when the planner is idle. */
    void setReachability(PairReachability known) {
        planner.setReachability(known);
    }

    long nextWakeNanos() {
        if (runningJob != null) {
            return TreeProtocol.NEVER;
        }
        long rosterCheckNanos = Math.max(
                after(lastPlanNanos, intervalNanos), after(lastCheckNanos, intervalNanos / CHECKS_PER_INTERVAL));
        long ratesCheckNanos = after(lastCheckNanos, intervalNanos);
        long next = Math.min(
                rosterChanged ? Math.max(rosterCheckNanos, dialReportsAwaitedUntilNanos) : TreeProtocol.NEVER,
                ratesChanged ? ratesCheckNanos : TreeProtocol.NEVER);
        return Math.min(next, deferredUntilNanos);
    }

    private static long after(long nanos, long interval) {
        return nanos == NEVER_YET ? NEVER_YET : nanos + interval;
    }

    /**
     * Creates a planning job. Pass it to {@link #finishJob} when it has run.
     *
     * @param starved whether this node is short of CPU time, which extends the time until the next plan
     */
    PlanJob startJob(
            SortedMap<NodeId, RosterMember> roster, StripePlan.Version version, boolean starved, long nowNanos) {

        intervalNanos = configuredIntervalNanos
                * Math.clamp(roster.size() / MEMBERS_PER_INTERVAL, 1, SIZE_FACTOR_MAX)
                * (starved ? STARVED_FACTOR : 1);

        long intervalsSincePlan =
                lastPlanNanos == NEVER_YET ? Long.MAX_VALUE : (nowNanos - lastPlanNanos) / intervalNanos;
        PlanJob job = new PlanJob(planner, roster, version, intervalsSincePlan);
        if (planSuperseded) {
            job.force();
            planSuperseded = false;
        }
        runningJob = job;
        lastCheckNanos = nowNanos;
        rosterChanged = false;
        ratesChanged = false;
        deferredUntilNanos = TreeProtocol.NEVER;
        return job;
    }

    /** Ends a planning job. Returns false, and does nothing, if it is not the running job. */
    boolean finishJob(PlanJob job) {
        if (job != runningJob) {
            return false;
        }
        runningJob = null;
        if (job.deferralIntervals() > 0) {
            deferredUntilNanos = lastPlanNanos + job.deferralIntervals() * intervalNanos;
        }
        lastPlanNanos = job.plan().isPresent() ? lastCheckNanos : lastPlanNanos;

        return true;
    }
}
