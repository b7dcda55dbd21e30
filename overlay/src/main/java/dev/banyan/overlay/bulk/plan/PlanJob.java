package dev.banyan.overlay.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Looks whether a transfer needs another plan, and makes it. In a large group that takes a good part of a second, so it may run on any thread,
 * beside the event loop of the group; meanwhile nobody else uses its planner. Who reads what came out has to know that {@link #run} has
 * returned.
 */
public final class PlanJob implements Runnable {
    private final StripePlanner planner;
    private final SortedMap<NodeId, RosterMember> roster;
    private final StripePlan.Version version;
    private final long intervals;
    private Optional<StripePlan> plan = Optional.empty();
    private int patience;
    private boolean forced;
    private @Nullable Predicate<NodeId> isRecipient;
    private List<Route> routes = List.of();

    /**
     * @param roster the members as they are now; never changes
     * @param intervals how many times the least time between two plans has passed since the last one
     */
    public PlanJob(
            StripePlanner planner, SortedMap<NodeId, RosterMember> roster, StripePlan.Version version, long intervals) {
        this.planner = planner;
        this.roster = roster;
        this.version = version;
        this.intervals = intervals;
    }

    /** Makes a plan even if the last one is good enough, because another root has replaced it. Call before {@link #run}. */
    public void force() {
        forced = true;
    }

    /** Also divides the plan into {@link #routes}. Call before {@link #run}; the predicate is called on the job's thread. */
    public void divide(Predicate<NodeId> recipients) {
        isRecipient = recipients;
    }

    @Override
    public void run() {
        if (planner.isDue(roster) || forced) {
            if (intervals < planner.patience() && !forced) {
                patience = planner.patience();
            } else {
                plan = planner.plan(roster, version);
                plan.ifPresent(this::extractRoutes);
            }
        }
    }

    private void extractRoutes(StripePlan made) {
        Predicate<NodeId> recipients = isRecipient;
        if (recipients != null) {
            routes = RosterOrder.depthFirst(roster).stream()
                    .map(member -> Route.of(made, member, recipients.test(member.id()), gone -> false))
                    .toList();
        }
    }

    /** Each member's part of the plan, with each subtree of the group's tree together; empty unless {@link #divide} was called. */
    public List<Route> routes() {
        return routes;
    }

    /** Empty if none was needed, or it is too early for another one. */
    public Optional<StripePlan> plan() {
        return plan;
    }

    /** If it is too early for a plan that is needed: after how many intervals since the last one it may be made; else 0. */
    public int patience() {
        return patience;
    }
}
