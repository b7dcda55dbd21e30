package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.PlanJob;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.StripeSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Creates, forwards and follows the plans of transfers on one node. A plan tells each member from which peers it receives chunks.
 *
 * <p>The root computes a plan from its roster. Every member forwards the plan, in parts, to all tree neighbours, and
 * follows the newest plan. A plan is only a hint: if a part is lost or invalid, the previous plan, if any, stays in
 * force.
 *
 * <p>In two cases, each member receives only its own route instead of the whole plan: if the plan is large, and if the
 * transfer is addressed to a selection. See {@link RouteDistribution}.
 */
record Planning(
        Neighbourhood neighbourhood,
        CoordinatorSettings settings,
        MemberTracker roster,
        Upstreams upstreams,
        RouteDistribution routes,
        Consumer<CoordinatorEffect> effects) {
    /** A plan with more seats than this, about 4 KiB, is divided into routes. */
    private static final int UNDIVIDED_PLAN_SEATS_MAX = 48;

    /**
     * Sends each neighbour the next part of the plan that it lacks. On the root, also starts a planning job if one is
     * due.
     *
     * @param starved whether this node is short of CPU time, which extends the time until the next plan
     */
    void update(TransferRecord transfer, boolean starved, long nowNanos) {
        sendParts(transfer);
        routes.update(transfer, nowNanos);
        if (!transfer.needsPlan() || nowNanos < transfer.schedule.nextWakeNanos()) {
            return;
        }
        SortedMap<NodeId, RosterMember> members = roster.membersToPlan(transfer);
        if (members == null) {
            return;
        }
        long epoch = transfer.planVersion().map(StripePlan.Version::epoch).orElse(0L) + 1;
        StripePlan.Version version = new StripePlan.Version(epoch, neighbourhood.self);
        transfer.schedule.setReachability(roster.reachability());
        PlanJob job = transfer.schedule.startJob(members, version, starved, nowNanos);
        if (transfer.header.recipients().isSelection() || members.size() > UNDIVIDED_PLAN_SEATS_MAX) {
            job.enableRoutes(transfer.selectionTest());
        }
        effects.accept(new CoordinatorEffect.MakePlan(transfer.header.id(), job));
    }

    /**
     * Handles a finished planning job. Its plan is discarded if another node has sent a newer plan, or if the job is no
     * longer the transfer's current one.
     */
    void jobFinished(TransferRecord transfer, PlanJob job, long nowNanos) {
        StripePlan plan = transfer.schedule.finishJob(job) ? job.plan().orElse(null) : null;
        if (plan == null) {
            return;
        }
        if (!transfer.isNewerPlan(plan.version())) {
            if (transfer.routes.newestPlan != null) {
                transfer.schedule.planSuperseded();
            }
        } else if (job.routes().isEmpty()) {
            follow(transfer, plan, nowNanos);
            neighbourhood.peers().forEach(peer -> scheduleSendingPlan(transfer, peer));
        } else {
            routes.begin(transfer, plan, job.routes());
        }
    }

    long nextWakeNanos(TransferRecord transfer, long nowNanos) {
        if (!transfer.unsentPlanSeats.isEmpty()) {
            return nowNanos;
        }
        boolean isPlanner = roster.isRootWithRoster() && transfer.needsPlan();
        long wake = isPlanner ? Math.max(nowNanos, transfer.schedule.nextWakeNanos()) : TreeProtocol.NEVER;
        return Math.min(wake, routes.nextWakeNanos(transfer, nowNanos));
    }

    /**
     * Schedules the current plan, if there is one, to be sent to a tree neighbour. The next call of {@link #update}
     * sends the first part. If the plan is divided into routes, the neighbour is sent only the plan's version, at once.
     */
    void scheduleSendingPlan(TransferRecord transfer, NodeId peer) {
        routes.sendPlanVersion(transfer, peer);
        if (transfer.plan != null && transfer.routes.newestPlan == null) {
            transfer.unsentPlanSeats.put(peer, 0);
        }
        if (transfer.arrivingPlan != null) {
            transfer.neighboursMissingPlanParts.add(peer);
        }
    }

    /** Sends each neighbour one part per turn of the event loop, because sending a large plan at once would block the loop. */
    private void sendParts(TransferRecord transfer) {
        StripePlan plan = transfer.plan;
        if (plan == null || transfer.unsentPlanSeats.isEmpty()) {
            return;
        }
        TreeMap<Integer, TransferMessage.Plan> parts = new TreeMap<>();
        for (Map.Entry<NodeId, Integer> unsent : transfer.unsentPlanSeats.entrySet()) {
            TransferMessage.Plan part =
                    parts.computeIfAbsent(unsent.getValue(), first -> part(transfer.header.id(), plan, first));
            neighbourhood.send(unsent.getKey(), part);
            unsent.setValue(part.first() + part.seats().size());
        }
        transfer.unsentPlanSeats
                .values()
                .removeIf(first -> first == plan.seats().size());
    }

    private TransferMessage.Plan part(TransferId id, StripePlan plan, int first) {
        int count = plan.seats().size();
        int end = Math.min(count, first + settings.resultsPerMessage());
        return new TransferMessage.Plan(
                id,
                plan.version().epoch(),
                plan.version().root(),
                first,
                count,
                plan.seats().subList(first, end));
    }

    /** Handles a part of a plan. Returns the reason if the part is invalid; an outdated part is ignored, and is not an error. */
    Optional<String> partReceived(TransferRecord transfer, NodeId from, TransferMessage.Plan message, long nowNanos) {
        Optional<String> invalidReason = validate(message);
        if (invalidReason.isPresent()) {
            return invalidReason;
        }
        StripePlan.Version version = message.version();
        if (!transfer.isNewerPlan(version)) {
            return Optional.empty();
        }
        PlanParts parts = transfer.arrivingPlan;
        if (parts == null || version.compareTo(parts.version) > 0) {
            parts = new PlanParts(version, message.seatCount());
            transfer.arrivingPlan = parts;
        }
        if (!version.equals(parts.version) || !parts.add(message.first(), message.seatCount(), message.seats())) {
            return Optional.empty();
        }
        neighbourhood.flood(message, from);
        if (parts.isComplete()) {
            transfer.arrivingPlan = null;
            transfer.neighboursMissingPlanParts.remove(from);
            transfer.neighboursMissingPlanParts.forEach(peer -> transfer.unsentPlanSeats.put(peer, 0));
            transfer.neighboursMissingPlanParts.clear();
            follow(transfer, parts.plan(), nowNanos);
        }
        return Optional.empty();
    }

    private Optional<String> validate(TransferMessage.Plan message) {
        int count = message.seatCount();
        if (count < 1 || count > settings.membersMax()) {
            return Optional.of("it has " + count + " members; the valid range is 1.." + settings.membersMax()
                    + " (banyan.bulk.max-members)");
        }
        if (message.epoch() < 1) {
            return Optional.of("it has epoch " + message.epoch());
        }
        if (message.first() < 0 || message.seats().isEmpty() || message.seats().size() > count - message.first()) {
            return Optional.of("it has " + count + " members, but a part lists "
                    + message.seats().size() + " starting at index " + message.first());
        }
        int stripes = message.seats().getFirst().parents().size();
        if (stripes < 1 || stripes > StripeSet.COUNT_MAX) {
            return Optional.of("it has " + stripes + " stripes; the valid range is 1.." + StripeSet.COUNT_MAX);
        }
        for (StripePlan.Seat seat : message.seats()) {
            boolean fits = seat.parents().size() == stripes
                    && seat.parents().stream().allMatch(parent -> parent >= StripePlan.NO_PARENT && parent < count);
            if (!fits) {
                return Optional.of("it assigns " + seat.node() + " the parents " + seat.parents() + " in " + stripes
                        + " stripes over " + count + " members");
            }
            if (seat.dialledChildren().orElse(List.of()).stream().anyMatch(child -> child < 0 || child >= count)) {
                return Optional.of("it has " + seat.node() + " dial a member that it does not list");
            }
        }
        return Optional.empty();
    }

    /**
     * Starts to follow the current plan, because this node has joined the transfer. Until now, this node has only
     * forwarded the plan. If the plan is divided into routes, this node requests its own route.
     */
    void followAfterJoining(TransferRecord transfer, long nowNanos) {
        if (transfer.routes.newestPlan != null) {
            transfer.routes.scheduleRequest(nowNanos);
        } else if (transfer.plan != null) {
            follow(transfer, transfer.plan, nowNanos);
        }
    }

    private void follow(TransferRecord transfer, StripePlan plan, long nowNanos) {
        transfer.plan = plan;
        transfer.routes.clear();
        transfer.unsentPlanSeats.replaceAll((_, _) -> 0);
        upstreams.applyPlan(transfer, Routing.of(plan, neighbourhood.self, neighbourhood.site), false, nowNanos);
    }
}
