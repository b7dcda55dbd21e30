package dev.banyan.tree.planned;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.BuilderInputs;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** One member's state machine of the tree builder with a central planner. It dispatches inputs to the other classes of this package. */
public final class Planned implements TreeProtocol {
    private final PlanState state;
    private final Peers peers;
    private final Placement placement;
    private final Planner planner;
    private final MessageHandler messageHandler = new MessageHandler();
    private final Inputs inputs = new Inputs();
    private boolean started;
    private boolean left;

    /**
     * Creates a builder that starts with its first list of contacts.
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
        input.accept(inputs);
        return state.takeEffects();
    }

    private void runDueWork() {
        if (started) {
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

    /** Returns the node that this member considers the planner; empty until the first list of members arrives. */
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

    /** Returns the median relative error of recently predicted round-trip times; empty without measurements. */
    public OptionalDouble coordinateErrorP50() {
        return state.vivaldi.relativeErrorP50();
    }

    /** Returns the counters since the start. */
    public PlannedStats stats() {
        PlanState.Counters c = state.counters;
        return new PlannedStats(
                c.malformed,
                c.outdated,
                c.implausible + state.vivaldi.rejectedCount(),
                c.beyondLimit,
                c.unplaced,
                c.plans,
                c.placesSent);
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
        if (!(message instanceof PlanMessage typed) || !started || from.equals(state.self)) {
            return;
        }
        if (typed.isValid(from)) {
            typed.accept(from, messageHandler);
        } else {
            state.counters.malformed++;
        }
    }

    private final class MessageHandler implements PlanMessage.Visitor {
        @Override
        public void here(NodeId from, PlanMessage.Here message) {
            planner.onHere(from, message);
        }

        @Override
        public void heard(NodeId from, PlanMessage.Heard message) {
            placement.onHeard(from);
        }

        @Override
        public void placed(NodeId from, PlanMessage.Placed message) {
            placement.onPlaced(from, message);
        }

        @Override
        public void refused(NodeId from, PlanMessage.Refused message) {
            placement.onRefused(from, message.limit());
        }

        @Override
        public void bye(NodeId from, PlanMessage.Bye message) {
            planner.forget(List.of(from));
            peers.forget(List.of(from));
        }

        @Override
        public void probe(NodeId from, PlanMessage.Probe message) {
            state.send(from, new PlanMessage.ProbeReply(message.nonce(), state.vivaldi.coordinate()));
        }

        @Override
        public void probeReply(NodeId from, PlanMessage.ProbeReply message) {
            peers.onReply(from, message);
        }
    }

    private final class Inputs extends BuilderInputs {
        @Override
        public void contactsChanged(Input.ContactsChanged input) {
            updateContacts(input.oldestFirst());
            runDueWork();
        }

        @Override
        public void received(Input.Received input) {
            Planned.this.received(input.from(), input.message());
            runDueWork();
        }

        @Override
        public void tick(Input.Tick input) {
            runDueWork();
        }

        @Override
        public void linkClosed(Input.LinkClosed input) {
            if (input.processGone()) {
                planner.forget(List.of(input.peer()));
                peers.forget(List.of(input.peer()));
            }
            runDueWork();
        }

        @Override
        public void rttMeasured(Input.RttMeasured input) {
            peers.onLinkRtt(input.peer(), input.rttNanos());
            runDueWork();
        }

        @Override
        public void leaveRequested(Input.LeaveRequested input) {
            placement.sendBye();
            left = true;
        }
    }
}
