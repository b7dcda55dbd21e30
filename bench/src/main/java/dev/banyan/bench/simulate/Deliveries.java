package dev.banyan.bench.simulate;

import dev.banyan.sim.SimGroup;
import dev.banyan.sim.SimNames;
import dev.banyan.sim.SimNode;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Measures how many members a packet reaches if nothing is retransmitted. The source sends probe packets, and each running
 * member forwards a packet once, immediately, to its current children, unless a partition separates them.
 */
final class Deliveries {
    /** The time after which a packet counts as delivered or lost. */
    static final Duration FLIGHT_TIME = Duration.ofSeconds(5);

    private static final Duration INTERVAL = Duration.ofMillis(500);

    /**
     * The result of one packet.
     *
     * @param share the fraction of members that received the packet, among those (including the source) that ran throughout its flight
     */
    record Delivery(long sentNanos, double share) {}

    private final SimGroup group;
    private final SimulationWorld world;
    private final List<Delivery> finished = new ArrayList<>();

    Deliveries(SimGroup group, SimulationWorld world) {
        this.group = group;
        this.world = world;
    }

    /** Schedules packets between two virtual times. The last one's flight ends before {@code toNanos}. */
    void schedule(long fromNanos, long toNanos) {
        for (long at = fromNanos; at + FLIGHT_TIME.toNanos() < toNanos; at += INTERVAL.toNanos()) {
            long sentAt = at;
            group.simulation().at(at, "packet", () -> send(sentAt));
        }
    }

    /** Returns the finished packets in the order in which they were sent. */
    List<Delivery> finished() {
        return List.copyOf(finished);
    }

    private void send(long sentNanos) {
        BitSet expected = runningMembers();
        BitSet reached = new BitSet();
        receiveAndForward(world.source(), reached);
        group.simulation().at(sentNanos + FLIGHT_TIME.toNanos(), "packet flown", () -> {
            expected.and(runningMembers());
            reached.and(expected);
            finished.add(new Delivery(sentNanos, (double) reached.cardinality() / Math.max(1, expected.cardinality())));
        });
    }

    private void receiveAndForward(int member, BitSet reached) {
        Optional<SimNode> node = group.node(member);
        if (node.isEmpty() || group.simulation().isFrozen(member) || reached.get(member)) {
            return;
        }
        reached.set(member);
        for (NodeId child : node.get().attachment().children()) {
            int to = SimNames.index(child);
            if (!group.simulation().isPartitioned(member, to)) {
                long at = group.simulation().nowNanos() + world.topology().oneWayNanos(member, to);
                group.simulation().at(at, "packet arrives", () -> receiveAndForward(to, reached));
            }
        }
    }

    /** Returns the members that have joined, and have neither crashed nor gone silent. */
    private BitSet runningMembers() {
        BitSet running = new BitSet();
        for (SimNode node : group.alive()) {
            int member = SimNames.index(node.id());
            running.set(member, !group.simulation().isFrozen(member));
        }
        return running;
    }
}
