package dev.banyan.tree.sim;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a simulation: delivers the next event to its process, and executes the effects. {@link EventQueue#push}
 * describes the {@code number} and {@code subject} of an event.
 */
final class Kernel {
    /** The limit on wake-ups at one instant. Exceeding it indicates livelock: the process keeps requesting a time in the past. */
    private static final int WAKES_PER_INSTANT_MAX = 1000;

    private static final SimEvent WAKE = new SimEvent.Wake();

    final Timeline timeline = new Timeline();
    final SimMetrics metrics;
    final Network network;
    final Uplinks uplinks = new Uplinks(timeline);
    final Links links;
    final LinkSender sender;
    final InvariantChecker checker;
    private @Nullable NodeState[] nodes = new @Nullable NodeState[64];
    private int nodeCount;
    private long eventCount;
    private boolean handling;
    private int frozenCount;

    Kernel(
            SimSettings settings,
            SimDelay delay,
            RandomGenerator random,
            SimCategories categories,
            InvariantChecker checker) {
        this.metrics = new SimMetrics(categories, timeline);
        this.network = new Network(settings, delay, random, metrics);
        this.sender = new LinkSender(timeline, network, settings, metrics, uplinks);
        this.links = new Links(timeline, network, settings, metrics, sender, this);
        this.checker = checker;
    }

    /** Whether every link message takes exactly the one-way delay; see {@link Simulation#isCalm}. */
    boolean isCalm() {
        return frozenCount == 0 && network.isCalm() && uplinks.areAllUnlimited();
    }

    /**
     * Calls {@link SimProcess#beforeDisturbance} on all processes if the network is calm. Call before ending the calm.
     */
    void announceDisturbance() {
        if (!isCalm()) {
            return;
        }
        for (int i = 0; i < nodeCount; i++) {
            NodeState state = nodes[i];
            if (state != null && state.alive) {
                state.process.beforeDisturbance(timeline.nowNanos());
                scheduleWake(state);
            }
        }
    }

    /** Lets the network count as calm despite its partitions. Returns false if an open link still crosses one. */
    boolean settlePartitions() {
        for (int i = 0; i < nodeCount; i++) {
            NodeState state = nodes[i];
            if (state != null && state.alive) {
                for (SimLinkEnd end : state.links.values()) {
                    if (end.state == SimLinkEnd.State.OPEN && network.isBlocked(i, end.peerNodeIndex)) {
                        return false;
                    }
                }
            }
        }
        network.settlePartitions();
        return true;
    }

    int nodeCount() {
        return nodeCount;
    }

    long eventCount() {
        return eventCount;
    }

    /** Whether a process is currently handling an event. */
    boolean isHandling() {
        return handling;
    }

    @Nullable
    NodeState node(int index) {
        return index >= 0 && index < nodeCount ? nodes[index] : null;
    }

    void start(int node, SimProcess process) {
        if (node >= nodes.length) {
            nodes = Arrays.copyOf(nodes, Math.max(node + 1, nodes.length * 2));
        }
        metrics.ensureCapacityFor(node);
        nodeCount = Math.max(nodeCount, node + 1);
        NodeState state = new NodeState(node, process);
        nodes[node] = state;
        timeline.schedule(timeline.nowNanos(), EventKind.STARTED, node, 0, state, null);
    }

    void crash(NodeState state) {
        links.crash(state);
        metrics.endSteadyTraffic(state.index);
        if (state.frozen) {
            frozenCount--;
        }
        state.alive = false;
        state.deferred.clear();
        timeline.wakes.remove(state.index);
    }

    void freeze(NodeState state) {
        announceDisturbance();
        if (!state.frozen) {
            state.frozen = true;
            frozenCount++;
        }
        timeline.wakes.remove(state.index);
    }

    void thaw(NodeState state) {
        if (state.frozen) {
            state.frozen = false;
            frozenCount--;
        }
        NodeState.Deferred next = state.deferred.poll();
        while (next != null) {
            handleProcessEvent(state, next.kind(), next.number(), next.subject(), next.message());
            next = state.deferred.poll();
        }
        scheduleWake(state);
    }

    /** Handles the next event, which must exist. */
    void step() {
        timeline.advanceTo(timeline.nextNanos());
        if (timeline.isWakeNext()) {
            int node = timeline.wakes.headNode();
            timeline.wakes.remove(node);
            wake(requireNonNull(node(node)));
        } else {
            EventQueue.Popped event = timeline.events.pop();
            dispatch(event.kind, event.node, event.number, event.subject, event.message);
        }
    }

    private void dispatch(
            EventKind kind, int nodeIndex, long number, @Nullable Object subject, @Nullable Object message) {
        switch (kind) {
            case ACTION -> runAction((Runnable) requireNonNull(subject), requireNonNull(message));
            case DIAL ->
                links.dialArrived(
                        (SimLinkEnd) requireNonNull(subject), node(nodeIndex), requireNonNull(message), (int) number);
            case LINK_RESUME -> sender.resume((SimLinkEnd) requireNonNull(subject));
            case LINK_RELEASE -> releaseHeld((SimLinkEnd) requireNonNull(subject));
            case UPLINK_SENT -> uplinkSent((NodeState) requireNonNull(subject));
            case DATAGRAM -> datagramArrived(nodeIndex, number, requireNonNull(message));
            case LINK_ARRIVAL -> {
                SimLinkEnd end = (SimLinkEnd) requireNonNull(subject);
                if (links.admitOrHold(end, requireNonNull(message), (int) number)) {
                    handleOrDefer(end.node, kind, number, subject, message);
                }
            }
            case STARTED -> handleOrDefer((NodeState) requireNonNull(subject), kind, number, subject, message);
            case LINK_CUT, LINK_DRAINED, DIAL_TIMEOUT ->
                handleOrDefer(((SimLinkEnd) requireNonNull(subject)).node, kind, number, subject, message);
            case COMMAND -> {
                NodeState state = node(nodeIndex);
                if (state != null) {
                    handleOrDefer(state, kind, number, subject, message);
                }
            }
            case WAKE -> throw new IllegalStateException("wakes have their own queue");
        }
    }

    /** Delivers an event to the process, defers it if the process is frozen, or drops it if the process is dead. */
    private void handleOrDefer(
            NodeState state, EventKind kind, long number, @Nullable Object subject, @Nullable Object message) {
        if (!state.alive) {
            return;
        }
        if (state.frozen) {
            state.deferred.add(new NodeState.Deferred(kind, number, subject, message));
        } else {
            handleProcessEvent(state, kind, number, subject, message);
        }
    }

    private void handleProcessEvent(
            NodeState state, EventKind kind, long number, @Nullable Object subject, @Nullable Object message) {
        switch (kind) {
            case STARTED -> deliver(state, new SimEvent.Started());
            case DATAGRAM -> {
                metrics.datagramReceived(state.index, (int) number);
                deliver(state, new SimEvent.Datagram((int) (number >>> 32), requireNonNull(message)));
            }
            case LINK_ARRIVAL ->
                links.arrived((SimLinkEnd) requireNonNull(subject), requireNonNull(message), (int) number);
            case LINK_CUT -> links.cutArrived((SimLinkEnd) requireNonNull(subject));
            case LINK_DRAINED -> links.drained((SimLinkEnd) requireNonNull(subject));
            case DIAL_TIMEOUT -> links.dialTimedOut((SimLinkEnd) requireNonNull(subject));
            case COMMAND -> deliver(state, new SimEvent.Command(requireNonNull(message)));
            default -> throw new IllegalStateException(kind + " is not a process event");
        }
    }

    void deliver(NodeState state, SimEvent event) {
        eventCount++;
        checker.begin(timeline.nowNanos(), state.index, event);
        try {
            handling = true;
            List<SimEffect> effects = state.process.handle(timeline.nowNanos(), event);
            if (!effects.isEmpty()) {
                for (int i = 0; i < effects.size(); i++) {
                    execute(state, effects.get(i));
                }
                sender.flush(state);
            }
            scheduleWake(state);
        } catch (SimViolation violation) {
            throw violation;
        } catch (RuntimeException e) {
            throw checker.violation(state.index, "the process of node " + state.index + " threw " + e, e);
        } finally {
            handling = false;
        }
        checker.check(state.index);
    }

    private void execute(NodeState state, SimEffect effect) {
        switch (effect) {
            case SimEffect.SendDatagram send -> sendDatagram(state, send);
            case SimEffect.SendOnLink send -> links.send(state, send);
            case SimEffect.OpenLink open -> links.open(state, open);
            case SimEffect.AcceptLink accept -> links.accept(state, accept);
            case SimEffect.RefuseLink refuse -> links.refuse(state, refuse);
            case SimEffect.CloseLink close -> links.close(state, close);
            case SimEffect.SendSteadily send ->
                metrics.steady.begin(state.index, metrics.categoryOf(send.message()), send);
        }
    }

    private void wake(NodeState state) {
        if (state.lastWakeNanos != timeline.nowNanos()) {
            state.lastWakeNanos = timeline.nowNanos();
            state.wakesAtInstant = 0;
        }
        if (++state.wakesAtInstant > WAKES_PER_INSTANT_MAX) {
            throw checker.violation(
                    state.index,
                    "node " + state.index + " was woken " + WAKES_PER_INSTANT_MAX
                            + " times at the same instant and requested another wake-up",
                    null);
        }
        deliver(state, WAKE);
    }

    /** Reschedules the wake-up of a process whose state was changed outside an event. */
    void rescheduleWake(int node) {
        NodeState state = node(node);
        if (state != null && state.alive && !state.frozen) {
            scheduleWake(state);
        }
    }

    private void scheduleWake(NodeState state) {
        timeline.wakeAt(state.index, state.process.nextWakeNanos());
    }

    private void runAction(Runnable action, Object description) {
        checker.begin(description);
        action.run();
    }

    private void releaseHeld(SimLinkEnd end) {
        SimLinkEnd.SizedMessage next = links.nextReleased(end);
        while (next != null) {
            handleOrDefer(end.node, EventKind.LINK_ARRIVAL, next.bytes(), end, next.message());
            next = links.nextReleased(end);
        }
    }

    private void uplinkSent(NodeState state) {
        SimLinkEnd served = state.linkOnUplink;
        if (state.alive && served != null) {
            sender.sentByUplink(served);
            uplinks.serveNext(state);
        }
    }

    private void datagramArrived(int to, long number, Object message) {
        NodeState state = node(to);
        if (state == null || !state.alive || network.isBlocked((int) (number >>> 32), to)) {
            metrics.datagramUndeliverable();
        } else {
            handleOrDefer(state, EventKind.DATAGRAM, number, null, message);
        }
    }

    private void sendDatagram(NodeState from, SimEffect.SendDatagram effect) {
        if (effect.bytes() < 0 || effect.bytes() > SimEffect.MAX_BYTES || effect.to() < 0) {
            throw misuse(from, "sends a datagram of " + effect.bytes() + " bytes to node " + effect.to());
        }
        metrics.datagramSent(from.index, effect.message(), effect.bytes());
        if (network.isBlocked(from.index, effect.to())) {
            metrics.datagramUndeliverable();
        } else if (network.losesDatagram()) {
            metrics.datagramLost();
        } else {
            long arrival = network.datagramArrival(timeline.nowNanos(), from.index, effect.to());
            long number = ((long) from.index << 32) | effect.bytes();
            timeline.schedule(arrival, EventKind.DATAGRAM, effect.to(), number, null, effect.message());
        }
    }

    SimViolation misuse(NodeState state, String what) {
        return checker.violation(state.index, "node " + state.index + " " + what, null);
    }
}
