package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.SimDelay;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A simulated group whose nodes also run topics, shared state, downloads, hooks and piped transfers. */
final class WorkloadGroup extends SimGroup {
    final MessageBoundaries messageBoundaries = new MessageBoundaries();
    final ReceiptLedger receipts = new ReceiptLedger(this);
    private final SimOrigin origin = new SimOrigin(simulation()::nowNanos);
    SimValues valueWatcher = SimValues.IGNORED;

    WorkloadGroup(long seed, SimGroupSettings settings, SimDelay delay, BuilderFactory builders, WireSizes sizes) {
        super(seed, settings, delay, builders, sizes);
        simulation()
                .addInvariant((simulation, changed) -> simulation
                        .process(changed)
                        .flatMap(node -> Workloads.of((SimNode) node).streamViolation()));
    }

    @Override
    SimApplication newApplication(SimNode node) {
        return new Workloads(node, this);
    }

    /** Like {@link #send(int, long, int, int)}, but for piped content, which is sent while it is being produced. */
    TransferId send(int index, SimProducer producer, int chunkBytes, int stripes) {
        SimNode source = running(index);
        simulation().command(index, new Workloads.SendStream(producer, chunkBytes, stripes));
        return source.transfers().nextId();
    }

    /** Sets a node's {@code banyan.bulk.cross-site-limit}. */
    void limitCrossSite(int index, long bitsPerSecond) {
        simulation().command(index, new Workloads.LimitCrossSite(bitsPerSecond));
    }

    /** Makes a node write its own value in a table of the shared state. An empty value removes the node's value. */
    void put(int index, String table, Optional<Value> value) {
        simulation().command(index, new Workloads.PutValue(table, value));
    }

    /** Makes a node send a query to all running members. */
    void ask(int index, long id, Duration timeout) {
        StateMessage.Asked question =
                new StateMessage.Asked(id, "any", new Value(new byte[] {1}), timeout.toMillis(), List.of());
        List<String> members = alive().stream().map(node -> node.id().name()).toList();
        simulation().command(index, new Workloads.Ask(question, members));
    }

    /** Sets the observer of changes to the tables that the members replicate. */
    void watchValues(SimValues watcher) {
        valueWatcher = watcher;
    }

    /** Returns the simulated server outside the group from which members download content. */
    SimOrigin origin() {
        return origin;
    }

    /** Makes a client of the node request content from the origin. */
    void requestContent(int index, String key) {
        simulation().command(index, new Workloads.WantContent(key, false));
    }

    /** Makes the node obtain content from the origin and send it to all members. */
    void preload(int index, String key) {
        simulation().command(index, new Workloads.WantContent(key, true));
    }

    /** Makes a node open a publisher, and returns its stream. {@code number} counts the node's publishers from 1. */
    StreamId openPublisher(int index, String topic, int number) {
        StreamId stream = new StreamId(topic, running(index).id(), number);
        simulation().command(index, new SimLive.Command.Open(stream));
        return stream;
    }

    /** Publishes messages of {@code bytes} each, unless the publisher's node is no longer running. */
    void publish(StreamId stream, int messages, int bytes, boolean receipts) {
        node(stream.publisher())
                .ifPresent(node -> simulation()
                        .command(
                                SimNames.index(node.id()),
                                new SimLive.Command.Publish(stream, messages, bytes, receipts)));
    }

    /** Ends a stream. Has no effect if the publisher's node is no longer running. */
    void closePublisher(StreamId stream) {
        node(stream.publisher())
                .ifPresent(node -> simulation().command(SimNames.index(node.id()), new SimLive.Command.Close(stream)));
    }

    /** The number of messages published on a stream so far, including those that flow control still holds back. */
    long publishedCount(StreamId stream) {
        return messageBoundaries.count(stream);
    }

    /** Makes a node subscribe to a topic or pattern. {@code number} distinguishes the node's subscriptions. */
    void subscribe(int index, long number, String topic, StartAt start, SlowPolicy policy) {
        receipts.subscribed(index, topic);
        simulation().command(index, new SimLive.Command.Subscribe(number, topic, start, policy));
    }

    /** Sets the rate at which a subscriber consumes: 0 pauses it; {@link Long#MAX_VALUE}, the default, is unlimited. */
    void setConsumeRate(int index, long number, long bytesPerSecond) {
        simulation().command(index, new SimLive.Command.Pace(number, bytesPerSecond));
    }

    /** Ends a subscription. */
    void unsubscribe(int index, long number) {
        simulation().command(index, new SimLive.Command.Unsubscribe(number));
    }

    /**
     * Describes how the root's record of the members' parents differs from their actual parents; empty if it matches.
     */
    Optional<String> rosterDefect() {
        TreeMap<NodeId, NodeId> parents = new TreeMap<>();
        TreeMap<NodeId, NodeId> recordedParents = new TreeMap<>();
        for (SimNode node : alive()) {
            Optional<NodeId> parent = node.attachment().parent();
            parent.ifPresent(p -> parents.put(node.id(), p));
            if (parent.isEmpty()) {
                node.attachment()
                        .forEachInSubtree((member, recordedParent) -> recordedParents.put(member.id(), recordedParent));
            }
        }
        return recordedParents.equals(parents)
                ? Optional.empty()
                : Optional.of("the root knows " + recordedParents + " of " + parents);
    }
}
