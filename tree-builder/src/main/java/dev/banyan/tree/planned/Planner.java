package dev.banyan.tree.planned;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Computes the plan of the tree while this member is the planner. It replans when the membership changes, but at most once per
 * {@link #PLAN_INTERVAL}, and also every {@link #RENEW_INTERVAL}, because the members' coordinates keep converging.
 *
 * <p>After each plan, the planner notifies each member that is new, whose parent or first alternative has changed, or
 * one of whose alternatives has left. Heartbeats from members ({@link PlanMessage.Here}) are recorded even while this
 * member is not the planner, in case it is about to become the planner.
 */
final class Planner {
    private static final Duration PLAN_INTERVAL = Duration.ofSeconds(2);

    /** The interval between plans while the membership is unchanged. */
    private static final Duration RENEW_INTERVAL = Duration.ofSeconds(20);

    private final PlanState state;
    private final Placement ownPlacement;
    private final PlanRoster roster;
    private @Nullable Plan plan;
    private long epoch;
    private long plannedNanos;
    private long planAtNanos = PlanState.NEVER;
    private long sweepAtNanos = PlanState.NEVER;
    private boolean refusalReported;

    Planner(PlanState state, Placement ownPlacement) {
        this.state = state;
        this.ownPlacement = ownPlacement;
        this.roster = new PlanRoster(state);
    }

    long wakeNanos() {
        return Math.min(sweepAtNanos, planAtNanos);
    }

    /** Forgets departed members, and assumes or gives up the planner role. A new planner waits one {@link #PLAN_INTERVAL} for heartbeats. */
    void contactsChanged(Collection<NodeId> gone) {
        if (roster.forget(gone)) {
            planSoon();
        }
        boolean isPlanner = ownPlacement.isOwnPlanner();
        if (isPlanner && plan == null) {
            plan = new Plan(state.settings);
            plannedNanos = state.now;
            planSoon();
            sweepSoon();
        } else if (!isPlanner) {
            plan = null;
            planAtNanos = PlanState.NEVER;
        }
    }

    void onHere(NodeId from, PlanMessage.Here here) {
        if (!state.vivaldi.isPlausible(here.coordinate())) {
            state.counters.implausible++;
            return;
        }
        if (!roster.contains(from) && !roster.hasRoom()) {
            refuse(from);
            return;
        }
        if (roster.hear(here.member(), here.coordinate())) {
            planSoon();
        }
        sweepSoon();
        PlanRoster.Entry entry = roster.find(from);
        if (plan == null || entry == null) {
            return;
        }
        if (entry.placedEpoch > here.epoch()) {
            sendPlace(entry);
        } else {
            state.send(from, new PlanMessage.Heard());
        }
    }

    void forget(Collection<NodeId> gone) {
        if (roster.forget(gone)) {
            planSoon();
        }
    }

    void tick() {
        if (state.now >= sweepAtNanos) {
            sweepAtNanos = PlanState.NEVER;
            if (roster.forgetSilent()) {
                planSoon();
            }
            refusalReported &= !roster.hasRoom();
            if (plan != null || !roster.entries().isEmpty()) {
                sweepSoon();
            }
        }
        if (plan != null && state.now >= planAtNanos) {
            plan(plan);
        }
    }

    private void plan(Plan current) {
        roster.hear(state.member, state.vivaldi.coordinate());
        state.counters.unplaced = current.renew(roster);
        state.counters.plans++;
        epoch++;
        plannedNanos = state.now;
        planAtNanos = state.now + RENEW_INTERVAL.toNanos();
        for (PlanRoster.Entry entry : roster.entries()) {
            Place next = current.of(entry.id);
            boolean unchanged = entry.placedEpoch != 0
                    && next.isSimilarTo(entry.place)
                    && entry.place.alternatives().stream().allMatch(roster::contains);
            if (!unchanged) {
                entry.place = next;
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
            state.counters.placesSent++;
            state.send(entry.id, placed);
        }
    }

    private void refuse(NodeId from) {
        state.counters.beyondLimit++;
        int limit = state.settings.memberLimit();
        state.send(from, new PlanMessage.Refused(limit));
        if (!refusalReported) {
            refusalReported = true;
            state.tell(new TreeEvent.GroupOutgrewBuilder(from, limit));
        }
    }

    private void planSoon() {
        if (plan != null) {
            long earliest = plannedNanos + PLAN_INTERVAL.toNanos();
            planAtNanos = Math.min(planAtNanos, Math.max(state.now, earliest));
        }
    }

    private void sweepSoon() {
        sweepAtNanos =
                Math.min(sweepAtNanos, state.now + state.settings.hereInterval().toNanos());
    }
}
