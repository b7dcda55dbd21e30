package dev.banyan.tree.planned;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Computes the plan of the tree while this member is the planner. It replans when the membership changes, but at most once per
 * {@link #PLAN_INTERVAL_MIN}, and also every {@link #REPLAN_INTERVAL}, because the members' coordinates keep converging.
 *
 * <p>After each plan, the planner notifies each member that is new, whose parent or first alternative has changed, or
 * one of whose alternatives has left. Heartbeats from members ({@link PlanMessage.Here}) are recorded even while this
 * member is not the planner, in case it is about to become the planner.
 */
final class Planner {
    private static final Duration PLAN_INTERVAL_MIN = Duration.ofSeconds(2);

    /** The interval between plans while the membership is unchanged. */
    private static final Duration REPLAN_INTERVAL = Duration.ofSeconds(20);

    private final PlanState state;
    private final Placement ownPlacement;
    private final PlanRoster roster;
    private @Nullable Plan plan;
    private long epoch;
    private long lastPlanNanos;
    private long nextPlanNanos = PlanState.NEVER;
    private long expiryCheckNanos = PlanState.NEVER;
    private boolean refusalReported;

    Planner(PlanState state, Placement ownPlacement) {
        this.state = state;
        this.ownPlacement = ownPlacement;
        this.roster = new PlanRoster(state);
    }

    long wakeNanos() {
        return Math.min(expiryCheckNanos, nextPlanNanos);
    }

    /**
     * Forgets departed members, and takes or drops the planner role. A new planner collects heartbeats for {@link
     * #PLAN_INTERVAL_MIN} before it computes its first plan.
     */
    void contactsChanged(Collection<NodeId> departed) {
        if (roster.forget(departed)) {
            planSoon();
        }
        boolean isPlanner = ownPlacement.isOwnPlanner();
        if (isPlanner && plan == null) {
            plan = new Plan(state.settings);
            lastPlanNanos = state.now;
            planSoon();
            scheduleExpiryCheck();
        } else if (!isPlanner) {
            plan = null;
            nextPlanNanos = PlanState.NEVER;
        }
    }

    void onHeartbeat(NodeId from, PlanMessage.Here heartbeat) {
        if (!state.vivaldi.isPlausible(heartbeat.coordinate())) {
            state.counters.implausible++;
            return;
        }
        if (!roster.contains(from) && !roster.hasRoom()) {
            refuse(from);
            return;
        }
        if (roster.recordHeartbeat(heartbeat.member(), heartbeat.coordinate())) {
            planSoon();
        }
        scheduleExpiryCheck();
        PlanRoster.Entry entry = roster.find(from);
        if (plan == null || entry == null) {
            return;
        }
        if (entry.placedEpoch > heartbeat.epoch()) {
            sendPlace(entry);
        } else {
            state.send(from, new PlanMessage.Heard());
        }
    }

    void forget(Collection<NodeId> departed) {
        if (roster.forget(departed)) {
            planSoon();
        }
    }

    void tick() {
        if (state.now >= expiryCheckNanos) {
            expiryCheckNanos = PlanState.NEVER;
            if (roster.forgetSilent()) {
                planSoon();
            }
            refusalReported &= !roster.hasRoom();
            if (plan != null || !roster.entries().isEmpty()) {
                scheduleExpiryCheck();
            }
        }
        if (plan != null && state.now >= nextPlanNanos) {
            replan(plan);
        }
    }

    private void replan(Plan current) {
        roster.recordHeartbeat(state.member, state.vivaldi.coordinate());
        current.update(roster);
        state.counters.plans++;
        epoch++;
        lastPlanNanos = state.now;
        nextPlanNanos = state.now + REPLAN_INTERVAL.toNanos();
        for (PlanRoster.Entry entry : roster.entries()) {
            Place newPlace = current.placeOf(entry.id);
            boolean unchanged = entry.placedEpoch != 0
                    && newPlace.isSimilarTo(entry.place)
                    && entry.place.alternatives().stream().allMatch(roster::contains);
            if (!unchanged) {
                entry.place = newPlace;
                entry.placedEpoch = epoch;
                sendPlace(entry);
            }
        }
    }

    private void sendPlace(PlanRoster.Entry entry) {
        PlanMessage.Placed placed =
                new PlanMessage.Placed(entry.placedEpoch, entry.place.parent(), entry.place.alternatives());
        if (entry.id.equals(state.self)) {
            ownPlacement.onPlaced(state.self, placed);
        } else {
            state.send(entry.id, placed);
        }
    }

    private void refuse(NodeId from) {
        state.counters.beyondLimit++;
        int limit = state.settings.memberLimit();
        state.send(from, new PlanMessage.Refused(limit));
        if (!refusalReported) {
            refusalReported = true;
            state.emit(new TreeEvent.GroupOutgrewBuilder(from, limit));
        }
    }

    private void planSoon() {
        if (plan != null) {
            long earliest = lastPlanNanos + PLAN_INTERVAL_MIN.toNanos();
            nextPlanNanos = Math.min(nextPlanNanos, Math.max(state.now, earliest));
        }
    }

    private void scheduleExpiryCheck() {
        expiryCheckNanos = Math.min(
                expiryCheckNanos, state.now + state.settings.hereInterval().toNanos());
    }
}
