package dev.banyan.tree.planned;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.Optional;

/**
 * An ordinary member's side of the {@link Planned} protocol. It sends heartbeats to the planner, the group's oldest member, and keeps the
 * assigned {@link Place} in the tree until the planner has been silent for {@link PlannedSettings#HEARTBEAT_TIMEOUT} or
 * refuses this member. If this member is the planner itself, it sends no heartbeats and its place does not time out.
 *
 * <p>When the planner changes, this class sends the new planner a heartbeat immediately. The previous place stays
 * valid until the new planner assigns another, refuses this member or times out.
 */
final class Placement {
    private final PlanState state;
    private final Peers peers;
    private Optional<NodeId> planner = Optional.empty();
    private Place place = Place.NONE;
    /** The epoch of the last place that the current planner assigned; 0 if there is none or it has timed out. */
    private long epoch;

    private long lastResponseNanos;
    private long nextHeartbeatNanos = PlanState.NEVER;
    private boolean refusalReported;

    Placement(PlanState state, Peers peers) {
        this.state = state;
        this.peers = peers;
    }

    Place place() {
        return place;
    }

    Optional<NodeId> planner() {
        return planner;
    }

    boolean isOwnPlanner() {
        return isPlanner(state.self);
    }

    long wakeNanos() {
        if (planner.isEmpty() || isOwnPlanner()) {
            return PlanState.NEVER;
        }
        return place.equals(Place.NONE) ? nextHeartbeatNanos : Math.min(nextHeartbeatNanos, plannerTimeoutAtNanos());
    }

    void setPlanner(NodeId oldest) {
        if (isPlanner(oldest)) {
            return;
        }
        planner = Optional.of(oldest);
        epoch = 0;
        refusalReported = false;
        lastResponseNanos = state.now;
        nextHeartbeatNanos = state.now;
    }

    void tick() {
        if (isOwnPlanner()) {
            return;
        }
        if (state.now >= plannerTimeoutAtNanos() && !place.equals(Place.NONE)) {
            epoch = 0;
            setPlace(Place.NONE);
        }
        if (state.now >= nextHeartbeatNanos) {
            nextHeartbeatNanos =
                    state.now + state.jittered(state.settings.hereInterval().toNanos());
            planner.ifPresent(
                    to -> state.send(to, new PlanMessage.Here(state.member, state.vivaldi.coordinate(), epoch)));
        }
    }

    void sendBye() {
        if (!isOwnPlanner()) {
            planner.ifPresent(to -> state.send(to, new PlanMessage.Bye()));
        }
    }

    void onHeartbeatAcknowledged(NodeId from) {
        if (isPlanner(from)) {
            onPlannerResponse();
        } else {
            state.counters.outdated++;
        }
    }

    void onPlaced(NodeId from, PlanMessage.Placed placed) {
        if (!isPlanner(from) || placed.epoch() <= epoch) {
            state.counters.outdated++;
            return;
        }
        onPlannerResponse();
        epoch = placed.epoch();
        setPlace(new Place(placed.parent(), placed.alternatives()));
    }

    void onRefused(NodeId from, int limit) {
        if (!isPlanner(from)) {
            state.counters.outdated++;
            return;
        }
        lastResponseNanos = state.now;
        setPlace(Place.NONE);
        if (!refusalReported) {
            refusalReported = true;
            state.emit(new TreeEvent.GroupOutgrewBuilder(state.self, limit));
        }
    }

    private boolean isPlanner(NodeId node) {
        return planner.isPresent() && planner.get().equals(node);
    }

    private void onPlannerResponse() {
        lastResponseNanos = state.now;
        refusalReported = false;
    }

    private void setPlace(Place next) {
        place = next;
        peers.setPlannedPeers(place.candidates());
    }

    private long plannerTimeoutAtNanos() {
        return lastResponseNanos + PlannedSettings.HEARTBEAT_TIMEOUT.toNanos();
    }
}
