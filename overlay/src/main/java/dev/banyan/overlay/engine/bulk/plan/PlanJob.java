package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a transfer needs a new {@link StripePlan}, and computes that plan. In a large group this can take most
 * of a second, so the job may run on any thread, outside the group's event loop. No other thread may use the planner
 * meanwhile, and {@link #run} must happen-before any read of the results.
 */
public final class PlanJob implements Runnable {
    private final StripePlanner planner;
    private final SortedMap<NodeId, RosterMember> roster;
    private final StripePlan.Version version;
    private final long elapsedIntervals;
    private Optional<StripePlan> plan = Optional.empty();
    private int deferralIntervals;
    private boolean forced;
    private @Nullable Predicate<NodeId> isRecipient;
    private List<Route> routes = List.of();

    /**
     * Creates a job.
     *
     * @param roster a snapshot of the members; must not be modified afterwards
     * @param elapsedIntervals the time since the last plan, in multiples of the minimum interval between plans
     */
    public PlanJob(
            StripePlanner planner,
            SortedMap<NodeId, RosterMember> roster,
            StripePlan.Version version,
            long elapsedIntervals) {
        this.planner = planner;
        this.roster = roster;
        this.version = version;
        this.elapsedIntervals = elapsedIntervals;
    }

    /** Forces a new plan, because another root has issued a plan newer than this node's. Call before {@link #run}. */
    public void force() {
        forced = true;
    }

    /**
     * Makes the job also divide the plan into {@link #routes}, one for each member. Call before {@link #run}.
     *
     * @param recipients identifies the members whose route must state that they are selected to receive the file (see
     *     {@link Route#recipient}); called on the job's thread
     */
    public void enableRoutes(Predicate<NodeId> recipients) {
        isRecipient = recipients;
    }

    @Override
    public void run() {
        if (planner.needsNewPlan(roster) || forced) {
            if (elapsedIntervals < planner.deferralIntervals() && !forced) {
                deferralIntervals = planner.deferralIntervals();
            } else {
                plan = planner.plan(roster, version);
                plan.ifPresent(this::extractRoutes);
            }
        }
    }

    private void extractRoutes(StripePlan newPlan) {
        Predicate<NodeId> recipients = isRecipient;
        if (recipients != null) {
            routes = RosterOrder.depthFirst(roster).stream()
                    .map(member -> Route.of(newPlan, member, recipients.test(member.id()), _ -> false))
                    .toList();
        }
    }

    /**
     * Returns each member's part of the plan, in depth-first order of the group's tree. The list is empty if no new
     * plan was made, or if {@link #enableRoutes} was not called.
     */
    public List<Route> routes() {
        return routes;
    }

    /** Returns the new plan; empty if none was needed, or if it is too early for another plan. */
    public Optional<StripePlan> plan() {
        return plan;
    }

    /**
     * Returns the number of minimum plan intervals that must have passed since the last plan before the next one is
     * made. It is 0 unless this job has deferred a plan that is needed.
     */
    public int deferralIntervals() {
        return deferralIntervals;
    }
}
