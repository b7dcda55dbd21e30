package dev.banyan.tree.sim;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A deterministic simulation of processes on a network. Nodes are small integers from 0, which are used as array
 * indices. The scenario controls the simulation between steps or from an action scheduled with {@link #at}, but never
 * from within a process.
 */
public final class Simulation {
    private final long seed;
    private final Kernel kernel;

    /** Creates a simulation at virtual time 0, with no nodes. */
    public Simulation(long seed, SimSettings settings, SimDelay delay, SimCategories categories) {
        this.seed = seed;
        this.kernel =
                new Kernel(settings, delay, new SplittableRandom(seed), categories, new InvariantChecker(seed, this));
    }

    // Setting up

    /** Adds an invariant that is checked after every event. */
    public Simulation addInvariant(SimInvariant invariant) {
        kernel.checker.add(invariant);
        return this;
    }

    /** Sets the command or property that reproduces this run. Every {@link SimViolation} includes it. */
    public Simulation setRerunCommand(String command) {
        kernel.checker.setRerunCommand(command);
        return this;
    }

    /**
     * Limits the total send rate of a node's links, in bits per second; 0 (the default) is unlimited. Small messages
     * bypass the limit ({@link SimSettings.LinkBuffers#expressBytes}). The limit survives restarts.
     */
    public void limitUplink(int node, long bitsPerSecond) {
        if (bitsPerSecond > 0) {
            kernel.announceDisturbance();
        }
        kernel.uplinks.setLimit(node, bitsPerSecond);
    }

    /**
     * Limits the total send and receive rates of a node's links, in bits per second; both must be positive. Small
     * messages bypass the limits ({@link SimSettings.LinkBuffers#expressBytes}). The limits survive restarts.
     */
    public void limitBandwidth(int node, long upBitsPerSecond, long downBitsPerSecond) {
        limitUplink(node, upBitsPerSecond);
        kernel.sender.downlinks.setLimit(node, downBitsPerSecond);
    }

    /** Returns a new random generator for a node's process. Its sequence depends only on the seed and the node. */
    public RandomGenerator randomFor(int node) {
        return new SplittableRandom(TraceHash.mix(seed, node, 0x5EED));
    }

    // Scenario

    /**
     * Schedules a scenario action at a virtual time.
     *
     * @param what describes the action in any invariant violation that it causes
     */
    public void at(long nanos, String what, Runnable action) {
        kernel.timeline.schedule(nanos, EventKind.ACTION, -1, 0, action, what);
    }

    /** Starts a process on a node, which must not be running. */
    public void join(int node, SimProcess process) {
        requireOutsideProcess();
        if (isAlive(node)) {
            throw new IllegalStateException("node " + node + " is already running; crash it before it joins again");
        }
        if (node < 0) {
            throw new IllegalArgumentException("a node index must not be negative, was " + node);
        }
        kernel.start(node, process);
    }

    /**
     * Kills a node's process. After the one-way delay, the peer on each of its open links receives a {@link
     * SimEvent.LinkClosed} whose {@code processGone} is true. A peer across a partition receives it only after the
     * partition has healed.
     */
    public void crash(int node) {
        requireOutsideProcess();
        kernel.crash(requireAlive(node));
        recordFault(node, "crash", 1);
    }

    /** Crashes the node if it is running, and immediately starts another process on it. */
    public void restart(int node, SimProcess process) {
        if (isAlive(node)) {
            crash(node);
        }
        join(node, process);
    }

    /** Suspends a node's process as SIGSTOP does. Its links stay open, and its events are queued in order. */
    public void freeze(int node) {
        requireOutsideProcess();
        kernel.freeze(requireAlive(node));
        recordFault(node, "freeze", 2);
    }

    /** Resumes a frozen node, which immediately handles all queued events. */
    public void thaw(int node) {
        requireOutsideProcess();
        NodeState state = requireAlive(node);
        recordFault(node, "thaw", 3);
        kernel.thaw(state);
    }

    /**
     * Separates two sets of nodes. Between them, datagrams are dropped, link messages are held until the partition
     * heals, dials time out, and only the closing side notices that a link was closed.
     */
    public SimPartition partition(Collection<Integer> left, Collection<Integer> right) {
        requireOutsideProcess();
        SimPartition partition = new SimPartition(left, right);
        kernel.announceDisturbance();
        kernel.network.add(partition);
        return partition;
    }

    /**
     * Marks the current partitions as settled, so that the network can count as {@linkplain #isCalm calm} despite
     * them. Processes can then skip their liveness checks, which makes a long partition cheaper to simulate.
     *
     * @return false, without effect, if an open link still crosses a partition
     */
    public boolean settlePartitions() {
        requireOutsideProcess();
        return kernel.settlePartitions();
    }

    /** Ends a partition. Held link messages arrive in order after the one-way delay. Idempotent. */
    public void heal(SimPartition partition) {
        requireOutsideProcess();
        if (kernel.network.remove(partition)) {
            kernel.links.healed();
        }
    }

    /** Ends all partitions. */
    public void healAll() {
        kernel.network.partitions().forEach(this::heal);
    }

    /** Cuts all links between two nodes at both ends, including pending dials, as a network flap does. */
    public void cutLink(int a, int b) {
        requireOutsideProcess();
        for (int[] pair : new int[][] {{a, b}, {b, a}}) {
            NodeState state = kernel.node(pair[0]);
            if (state != null && state.alive) {
                kernel.links.cut(state, pair[1]);
            }
        }
    }

    /**
     * Changes the rate at which the metrics count link messages as sent by a node. Use this for messages that the
     * scenario delivers directly, bypassing the simulated links. The metrics do not count such messages one by one, but
     * multiply the rate by the elapsed time. All calls for a node must describe the same kind of message. A crash
     * resets the node's rate to zero.
     *
     * @param rateChange the change in messages per second; negative to reduce the rate
     */
    public void addSendRate(int node, Object message, int bytes, double rateChange) {
        kernel.metrics.bypassSent.changeRate(node, kernel.metrics.categoryOf(message), bytes, rateChange);
    }

    /** Like {@link #addSendRate}, but for the node that receives the messages. */
    public void addReceiveRate(int node, Object message, int bytes, double rateChange) {
        kernel.metrics.bypassReceived.changeRate(node, kernel.metrics.categoryOf(message), bytes, rateChange);
    }

    /** Reads {@link SimProcess#nextWakeNanos} again. Call it after changing a process outside an event. */
    public void rescheduleWake(int node) {
        kernel.rescheduleWake(node);
    }

    /** Schedules a command for the node's process at the current time. It is dropped if the node is not running. */
    public void command(int node, Object command) {
        requireOutsideProcess();
        kernel.timeline.schedule(nowNanos(), EventKind.COMMAND, node, 0, null, command);
    }

    // Running

    /** Handles the next event. Returns false if none was pending. */
    public boolean step() {
        requireOutsideProcess();
        if (kernel.timeline.nextNanos() == Long.MAX_VALUE) {
            return false;
        }
        kernel.step();
        return true;
    }

    /** Handles all events up to and including a virtual time, and then advances the clock to that time. */
    public void runUntil(long nanos) {
        boolean more = true;
        while (more && kernel.timeline.nextNanos() <= nanos) {
            more = step();
        }
        kernel.timeline.advanceTo(nanos);
    }

    /** Runs for a span of virtual time. */
    public void runFor(Duration span) {
        runUntil(nowNanos() + span.toNanos());
    }

    /**
     * Runs until a condition holds or the virtual time reaches the limit. The condition is evaluated before every
     * event.
     *
     * @return whether the condition holds
     */
    public boolean runUntil(BooleanSupplier condition, long limitNanos) {
        while (!condition.getAsBoolean()) {
            if (kernel.timeline.nextNanos() > limitNanos || !step()) {
                kernel.timeline.advanceTo(limitNanos);
                return condition.getAsBoolean();
            }
        }
        return true;
    }

    /** The number of events that processes have handled so far. */
    public long eventCount() {
        return kernel.eventCount();
    }

    /** A hash over (time, node, kind) of all events, crashes, freezes and thaws so far, to compare two runs. */
    public long traceHash() {
        return kernel.checker.traceHash();
    }

    /** The seed of the run. */
    public long seed() {
        return seed;
    }

    /**
     * Whether the network is calm, which means that every link message takes exactly the one-way delay. This
     * requires that no node is frozen, every partition is {@linkplain #settlePartitions settled}, no uplink is limited,
     * and links have no jitter or loss. A process may then skip its liveness checks until {@link SimProcess#beforeDisturbance}
     * is called, because crashes and cut links are always reported to the peers.
     */
    public boolean isCalm() {
        return kernel.isCalm();
    }

    // State

    /** The virtual time, in nanoseconds since the start. */
    public long nowNanos() {
        return kernel.timeline.nowNanos();
    }

    /** One more than the largest index of any node that has ever been started. */
    public int nodeCount() {
        return kernel.nodeCount();
    }

    /** Whether the node has a process, even a frozen one. */
    public boolean isAlive(int node) {
        NodeState state = kernel.node(node);
        return state != null && state.alive;
    }

    /** Whether the node's process is {@linkplain #freeze frozen}, that is, suspended as by SIGSTOP. */
    public boolean isFrozen(int node) {
        NodeState state = kernel.node(node);
        return state != null && state.alive && state.frozen;
    }

    /** The node's process; empty if the node is not alive. */
    public Optional<SimProcess> process(int node) {
        NodeState state = kernel.node(node);
        return state != null && state.alive ? Optional.of(state.process) : Optional.empty();
    }

    /** Whether a partition separates the two nodes. */
    public boolean isPartitioned(int a, int b) {
        return kernel.network.isBlocked(a, b);
    }

    /** The number of links that the node's process regards as open. */
    public int openLinkCount(int node) {
        NodeState state = kernel.node(node);
        return state == null
                ? 0
                : (int) state.links.values().stream()
                        .filter(end -> end.state == SimLinkEnd.State.OPEN)
                        .count();
    }

    /** The total bytes in the send buffers of the node's links. */
    public long bufferedBytes(int node) {
        NodeState state = kernel.node(node);
        return state == null ? 0 : state.sendBufferedBytes;
    }

    /** Counters of the run so far. */
    public SimMetrics metrics() {
        return kernel.metrics;
    }

    /** Adds a fault to the trace and checks the invariants, which the fault may have broken. */
    private void recordFault(int node, String fault, int code) {
        kernel.checker.begin(fault);
        kernel.checker.addToTrace(nowNanos(), node, TraceHash.FAULT_CODE_BASE + code);
        kernel.checker.check(node);
    }

    private void requireOutsideProcess() {
        if (kernel.isHandling()) {
            throw new IllegalStateException("the simulation was controlled from within a process; use Simulation.at");
        }
    }

    private NodeState requireAlive(int node) {
        NodeState state = kernel.node(node);
        if (state == null || !state.alive) {
            throw new IllegalStateException("node " + node + " is not running");
        }
        return state;
    }
}
