package dev.banyan.tree.planned;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Each member's state machine for building a centrally planned tree. Dispatches inputs to this package's classes. */
public final class Planned implements TreeProtocol {
    private final PlanState state;
    private final Peers peers;
    private final Placement placement;
    private final Planner planner;
    private boolean started;
    private boolean left;

    /**
     * Creates a builder, which stays idle until it receives a non-empty list of contacts.
     *
     * @param random the only source of randomness; seeded by the caller
     */
    public Planned(Member self, PlannedSettings settings, RandomGenerator random) {
        state = new PlanState(self, settings, random);
        peers = new Peers(state);
        placement = new Placement(state, peers);
        planner = new Planner(state, placement);
    }

    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        state.now = nowNanos;
        if (left) {
            return List.of();
        }
        switch (input) {
            case Input.Received received -> received(received.from(), received.message());
            case Input.Tick _ -> {}
            case Input.RttMeasured measured -> peers.onLinkRtt(measured.peer(), measured.rttNanos());
            case Input.ContactsChanged changed -> updateContacts(changed.oldestFirst());
            case Input.LinkClosed closed -> {
                if (closed.processGone()) {
                    forget(closed.peer());
                }
            }
            case Input.LeaveRequested _ -> {
                placement.sendBye();
                left = true;
            }
            default -> {
                return List.of(); // irrelevant to this builder
            }
        }
        runDueWork();
        return state.takeEffects();
    }

    private void runDueWork() {
        if (started && !left) {
            peers.tick();
            placement.tick();
            planner.tick();
            if (state.offersDue) {
                peers.offerCandidates();
            }
        }
    }

    @Override
    public long nextWakeNanos() {
        if (!started || left) {
            return NEVER;
        }
        return Math.min(Math.min(peers.wakeNanos(), placement.wakeNanos()), planner.wakeNanos());
    }

    /** Returns the node that this member considers the planner; empty until the first list of contacts arrives. */
    public Optional<NodeId> planner() {
        return placement.planner();
    }

    /** Returns this member's parent in the plan; empty for the root, and while no position is assigned. */
    public Optional<NodeId> plannedParent() {
        return placement.place().parent();
    }

    /** Returns this member's network coordinate. */
    public Coordinate coordinate() {
        return state.vivaldi.coordinate();
    }

    long rejectedSampleCount() {
        return state.vivaldi.rejectedCount();
    }

    PlanState.Counters counters() {
        return state.counters;
    }

    private void updateContacts(List<NodeId> contacts) {
        TreeSet<NodeId> gone = new TreeSet<>(state.contacts);
        gone.removeAll(new TreeSet<>(contacts));
        state.contacts = contacts;
        if (contacts.isEmpty()) {
            return;
        }
        peers.forget(gone);
        placement.setPlanner(contacts.getFirst());
        planner.contactsChanged(gone);
        if (!started) {
            started = true;
            peers.start();
        }
    }

    private void received(NodeId from, TreeMessage message) {
        if (!(message instanceof PlanMessage planMessage) || !started || from.equals(state.self)) {
            return;
        }
        if (planMessage.isValid(from)) {
            dispatch(from, planMessage);
        } else {
            state.counters.malformed++;
        }
    }

    private void dispatch(NodeId from, PlanMessage message) {
        switch (message) {
            case PlanMessage.Here here -> planner.onHeartbeat(from, here);
            case PlanMessage.Heard _ -> placement.onHeartbeatAcknowledged(from);
            case PlanMessage.Placed placed -> placement.onPlaced(from, placed);
            case PlanMessage.Refused refused -> placement.onRefused(from, refused.limit());
            case PlanMessage.Bye _ -> forget(from);
            case PlanMessage.Probe probe ->
                state.send(from, new PlanMessage.ProbeReply(probe.nonce(), state.vivaldi.coordinate()));
            case PlanMessage.ProbeReply reply -> peers.onReply(from, reply);
        }
    }

    private void forget(NodeId member) {
        planner.forget(List.of(member));
        peers.forget(List.of(member));
    }
}
