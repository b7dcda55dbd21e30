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
 * Speeds up the simulation of the root's heartbeats (beacons), which would be most of the events in a large, stable tree.
 * While the network is quiescent (free of faults and rate limits), this class delivers a beacon to a whole subtree in
 * one event.
 *
 * <p>A sender is the root, or a node that still receives beacons as ordinary messages, such as a child of the root that
 * suspects its link has failed. The descendants of a sender follow one {@link RootHeartbeatStream}: they read the
 * latest beacon from that shared object instead of receiving messages. For each beacon, this class visits only the
 * nodes whose state changes, such as those that start to follow the stream and those below a node whose delay from the
 * root has changed. A beacon delivered this way arrives without the network delay, but has the same content as a real
 * one, counts as the same traffic and reaches the same nodes.
 */
final class RootHeartbeatWave {
    private static final double SECOND_NANOS = 1e9;
    /** The metrics count every beacon with the size of this typical one. The size of a real one varies slightly. */
    private static final RootHeartbeat SAMPLE_BEACON = new RootHeartbeat(1_000, 100_000_000, 0);

    /**
     * A sender's stream, and the root whose heartbeats it carries. Each root numbers its own heartbeats. A stream
     * therefore ends when its sender's root changes, and never reaches a node that has another root.
     */
    private record SenderStream(RootHeartbeatStream stream, Optional<NodeId> root) {}

    private final SimGroup group;
    private final int sampleBytes;
    private final long timeoutNanos;
    private final TreeMap<NodeId, SenderStream> streams = new TreeMap<>();
    /** The indices of the nodes that follow a stream and whose children the next heartbeat must visit. */
    private final TreeSet<Integer> toRevisit = new TreeSet<>();
    /** The nodes that have forwarded the current beacon. None forwards it twice, even if the parents form a cycle. */
    private final TreeSet<Integer> visited = new TreeSet<>();

    /** The heartbeats per second that the metrics count for each node that follows a stream, by index. */
    private final TreeMap<Integer, Double> countedRates = new TreeMap<>();

    /** The heartbeat interval of the current sender. */
    private long intervalNanos;

    /** The root from which the current heartbeat originates. */
    private Optional<NodeId> root = Optional.empty();

    RootHeartbeatWave(SimGroup group, AttachSettings settings, WireSizes sizes) {
        this.group = group;
        this.sampleBytes = SimWire.FRAME_HEADER_BYTES + sizes.treeMessage(SAMPLE_BEACON);
        this.timeoutNanos = settings.beaconTimeout().toNanos();
    }

    void sendToSubtree(NodeId from, NodeId child, RootHeartbeat beacon) {
        Simulation simulation = group.simulation();
        // Deliver the heartbeat after the sender's event has ended. A node that is searching for a parent receives the
        // heartbeat through Simulation.command, which cannot be called while a simulated node is handling an event.
        simulation.at(simulation.nowNanos(), "beacon of " + from, () -> propagate(from, child, beacon));
    }

    private static Optional<NodeId> rootOf(SimNode node) {
        return node.attachment().root().map(Member::id);
    }

    private void propagate(NodeId from, NodeId child, RootHeartbeat beacon) {
        SimNode sender = group.node(from).orElse(null);
        if (sender == null) {
            return;
        }
        root = rootOf(sender);
        SenderStream senderStream = streams.get(from);
        if (senderStream == null || !senderStream.root().equals(root)) {
            senderStream = new SenderStream(new RootHeartbeatStream(), root);
            streams.put(from, senderStream);
        }
        RootHeartbeatStream stream = senderStream.stream();
        if (stream.recordIfNewer(beacon.number(), group.simulation().nowNanos())) {
            scheduleEndIfSilent(from, senderStream, sender.attachment().heartbeatSlackNanos());
        }
        visited.clear();

        intervalNanos = sender.attachment().heartbeatIntervalNanos();
        deliver(sender, child, SimNames.index(child), stream);
        deliverToRevisitedChildren(stream);
    }

    /** Schedules the stream to end unless another heartbeat is sent in time, so that followers detect the silence. */
    private void scheduleEndIfSilent(NodeId from, SenderStream senderStream, long slackNanos) {
        RootHeartbeatStream stream = senderStream.stream();
        long sentNanos = stream.atNanos();
        group.simulation().at(sentNanos + timeoutNanos + slackNanos, "silence of " + from, () -> {
            if (stream.atNanos() == sentNanos) {
                streams.remove(from, senderStream);
                group.alive().stream()
                        .filter(node -> node.attachment().heartbeatStream() == stream)
                        .forEach(this::detachSubtree);
            }
        });
    }

    private void deliverToRevisitedChildren(RootHeartbeatStream stream) {
        for (int index : List.copyOf(toRevisit)) {
            SimNode node = group.nodeAt(index);
            RootHeartbeatStream followed =
                    node == null ? null : node.attachment().heartbeatStream();
            if (node == null || followed == null) {
                toRevisit.remove(index);
            } else if (followed == stream) {
                toRevisit.remove(index);
                deliverToChildren(node, stream);
            }
        }
    }

    private void deliverToChildren(SimNode node, RootHeartbeatStream stream) {
        NodeId parent = node.attachment().parent().orElse(null);
        node.forEachTreePeer((peer, index) -> {
            if (!peer.equals(parent) && !deliver(node, peer, index, stream)) {
                toRevisit.add(node.index());
            }
        });
    }

    /**
     * Delivers the current heartbeat to a node, and recursively to its children if the node's state has changed. The
     * limit on the tree's depth bounds the recursion.
     *
     * @return whether the node now follows the stream; always false if the node has already forwarded this heartbeat or
     *     is searching for a parent because of a heartbeat timeout
     */
    private boolean deliver(SimNode from, NodeId to, int index, RootHeartbeatStream stream) {
        SimNode node = group.nodeAt(index);
        if (node == null || !node.id().equals(to) || !rootOf(node).equals(root)) {
            return false;
        }
        if (node.attachment().hasLostHeartbeat()) {
            RootHeartbeat beacon =
                    new RootHeartbeat(stream.number(), from.attachment().delayNanos(), 0);
            group.simulation().command(index, new Input.Received(from.id(), beacon));
            return false;
        }
        if (visited.contains(index)) {
            return false;
        }
        boolean wasFollowing = node.attachment().heartbeatStream() != null;
        boolean stateChanged = node.followHeartbeats(stream, from);
        double perSecond =
                SECOND_NANOS / Math.max(intervalNanos, node.attachment().heartbeatIntervalNanos());
        double countedPerSecond = wasFollowing ? countedRates.getOrDefault(index, 0.0) : 0;
        if (node.attachment().heartbeatStream() == stream && perSecond != countedPerSecond) {
            countedRates.put(index, perSecond);
            addCountedRate(from, node, perSecond - countedPerSecond);
            stateChanged = true;
        }
        if (stateChanged) {
            visited.add(index);
            group.simulation().rescheduleWake(index);
            deliverToChildren(node, stream);
        }
        return node.attachment().heartbeatStream() == stream;
    }

    /** Makes the next beacon visit the children of a node that has a new child, or a link with a new delay or rate. */
    void revisitChildren(int node) {
        toRevisit.add(node);
    }

    void stopFollowing(SimNode node) {
        detachSubtree(node);
        // If the parent still follows the stream, the next heartbeat makes this node follow it again.
        node.attachment().parent().ifPresent(parent -> toRevisit.add(SimNames.index(parent)));
    }

    /** Detaches a node from its stream, together with all descendants that follow the stream through it. */
    private void detachSubtree(SimNode node) {
        SimNode formerUpstream = node.unfollowHeartbeats();
        if (formerUpstream == null) {
            return;
        }
        addCountedRate(formerUpstream, node, -countedRates.getOrDefault(node.index(), 0.0));
        group.simulation().rescheduleWake(node.index());
        node.forEachTreePeer((_, index) -> {
            SimNode child = group.nodeAt(index);
            if (child != null && child.followsHeartbeatsVia(node)) {
                detachSubtree(child);
            }
        });
    }

    /** Changes the heartbeat rate in the metrics of both ends of a link, except for an end whose process has exited. */
    private void addCountedRate(SimNode from, SimNode to, double perSecondDelta) {
        Simulation simulation = group.simulation();
        if (group.nodeAt(from.index()) == from) {
            simulation.addSendRate(from.index(), SAMPLE_BEACON, sampleBytes, perSecondDelta);
        }
        if (group.nodeAt(to.index()) == to) {
            simulation.addReceiveRate(to.index(), SAMPLE_BEACON, sampleBytes, perSecondDelta);
        }
    }
}
