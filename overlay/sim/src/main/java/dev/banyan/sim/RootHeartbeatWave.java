package dev.banyan.sim;

import dev.banyan.tree.attach.AttachMessage.RootHeartbeat;
import dev.banyan.tree.attach.AttachSettings;
import dev.banyan.tree.attach.RootHeartbeatStream;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Carries beacons down the tree at one instant while the network is calm. Beacons are most of what a large settled group would
 * have to simulate, and all that a node does with one is to note it and pass it on. So all below a node that sends beacons hear
 * one {@link RootHeartbeatStream}, and a beacon visits only those for whom it is more than the next one: a node that has come to hear
 * the stream, and those below one whose delay has changed. So a beacon comes earlier than it would by the delay along the tree;
 * what it says, the bytes it costs and whom it does not reach are the same.
 */
final class RootHeartbeatWave implements SimTree.Beacons {
    private static final double SECOND_NANOS = 1e9;
    /** As long as most are: of the first 18 hours, 5 ms to 4 s away from the root. */
    private static final RootHeartbeat COUNTED = new RootHeartbeat(1_000, 100_000_000, 0);

    private static final int COUNTED_BYTES = SimWire.FRAME_BYTES + COUNTED.wireBytes();

    /** Beacons are numbered per root, so a stream must not outlive its sender's root, or reach a node that follows another. */
    private record Source(RootHeartbeatStream stream, Optional<NodeId> root) {}

    private final SimGroup group;
    private final long timeoutNanos;
    /** By who sends them: the root, and whoever gets beacons as messages. */
    private final TreeMap<NodeId, Source> streams = new TreeMap<>();
    /** Nodes that hear a stream and have something to tell a child with its next beacon, by index. */
    private final TreeSet<Integer> waiting = new TreeSet<>();
    /** Nodes to whom the beacon at hand was news, by index: none passes a beacon on twice, so a cycle of parents ends it. */
    private final TreeSet<Integer> visited = new TreeSet<>();

    /** The beacons per second that are counted for each node that hears a stream, by index. */
    private final TreeMap<Integer, Double> counted = new TreeMap<>();

    /** The interval of the sender of the current beacon. */
    private long intervalNanos;

    /** The root that has sent the current beacon. */
    private Optional<NodeId> root = Optional.empty();

    RootHeartbeatWave(SimGroup group, AttachSettings settings) {
        this.group = group;
        this.timeoutNanos = settings.beaconTimeout().toNanos();
    }

    @Override
    public void carry(NodeId from, NodeId child, RootHeartbeat beacon) {
        Simulation simulation = group.simulation();
        // Not within the event of the sender: whom the beacon finds searching is told of it by an event of its own.
        simulation.at(simulation.nowNanos(), "beacon of " + from, () -> arrive(from, child, beacon));
    }

    private static Optional<NodeId> rootOf(SimNode node) {
        return node.attachment().root().map(Member::id);
    }

    private void arrive(NodeId from, NodeId child, RootHeartbeat beacon) {
        SimNode sender = group.node(from).orElse(null);
        if (sender == null) {
            return;
        }
        root = rootOf(sender);
        Source source = streams.get(from);
        if (source == null || !source.root().equals(root)) {
            source = new Source(new RootHeartbeatStream(), root);
            streams.put(from, source);
        }
        RootHeartbeatStream stream = source.stream();
        if (stream.sent(beacon.number(), group.simulation().nowNanos())) {
            watch(from, source, sender.attachment().heartbeatSlackNanos());
        }
        visited.clear();

        intervalNanos = sender.attachment().heartbeatIntervalNanos();
        tell(sender, child, SimNames.index(child), stream);
        tellWaiting(stream);
    }

    /** Ends the stream in time if this was its last beacon: those that hear it have to notice. */
    private void watch(NodeId from, Source source, long slackNanos) {
        RootHeartbeatStream stream = source.stream();
        long sentNanos = stream.atNanos();
        group.simulation().at(sentNanos + timeoutNanos + slackNanos, "silence of " + from, () -> {
            if (stream.atNanos() == sentNanos) {
                streams.remove(from, source);
                group.alive().stream()
                        .filter(node -> node.attachment().stream() == stream)
                        .forEach(this::leave);
            }
        });
    }

    private void tellWaiting(RootHeartbeatStream stream) {
        for (int index : List.copyOf(waiting)) {
            SimNode node = group.nodeAt(index);
            RootHeartbeatStream heard = node == null ? null : node.attachment().stream();
            if (node == null || heard == null) {
                waiting.remove(index);
            } else if (heard == stream) {
                waiting.remove(index);
                tellPeers(node, stream);
            }
        }
    }

    private void tellPeers(SimNode node, RootHeartbeatStream stream) {
        NodeId parent = node.attachment().parent().orElse(null);
        node.forEachTreePeer((peer, index) -> {
            if (!peer.equals(parent) && !tell(node, peer, index, stream)) {
                waiting.add(node.index());
            }
        });
    }

    /**
     * As deep as the tree, which the path limit bounds.
     *
     * @return whether it hears the stream now
     */
    private boolean tell(SimNode from, NodeId to, int index, RootHeartbeatStream stream) {
        SimNode node = group.nodeAt(index);
        if (node == null || !node.id().equals(to) || !rootOf(node).equals(root)) {
            return false;
        }
        if (node.attachment().missesBeacon()) {
            RootHeartbeat beacon =
                    new RootHeartbeat(stream.number(), from.attachment().delayNanos(), 0);
            group.simulation().command(index, new Input.Received(from.id(), beacon));
            return false;
        }
        if (visited.contains(index)) {
            return false;
        }
        boolean heardBefore = node.attachment().stream() != null;
        boolean news = node.hear(stream, from);
        double perSecond =
                SECOND_NANOS / Math.max(intervalNanos, node.attachment().heartbeatIntervalNanos());
        double before = heardBefore ? counted.getOrDefault(index, 0.0) : 0;
        if (node.attachment().stream() == stream && perSecond != before) {
            counted.put(index, perSecond);
            count(from, node, perSecond - before);
            news = true;
        }
        if (news) {
            visited.add(index);
            group.simulation().wakeChanged(index);
            tellPeers(node, stream);
        }
        return node.attachment().stream() == stream;
    }

    @Override
    public void tellChildren(int node) {
        waiting.add(node);
    }

    @Override
    public void left(SimNode node) {
        leave(node);
        // Should the parent still hear the stream, it takes this node along again.
        node.attachment().parent().ifPresent(parent -> waiting.add(SimNames.index(parent)));
    }

    /** The node and all below it: each hears beacons through its parent. */
    private void leave(SimNode node) {
        SimNode carrier = node.leaveStream();
        if (carrier == null) {
            return;
        }
        count(carrier, node, -counted.getOrDefault(node.index(), 0.0));
        group.simulation().wakeChanged(node.index());
        node.forEachTreePeer((peer, index) -> {
            SimNode child = group.nodeAt(index);
            if (child != null && child.isCarriedBy(node)) {
                leave(child);
            }
        });
    }

    /** Who has ended is no longer counted for. */
    private void count(SimNode from, SimNode to, double perSecondMore) {
        Simulation simulation = group.simulation();
        if (group.nodeAt(from.index()) == from) {
            simulation.carryFrom(from.index(), COUNTED, COUNTED_BYTES, perSecondMore);
        }
        if (group.nodeAt(to.index()) == to) {
            simulation.carryTo(to.index(), COUNTED, COUNTED_BYTES, perSecondMore);
        }
    }
}
