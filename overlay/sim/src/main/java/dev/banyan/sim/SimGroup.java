package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.tree.attach.AttachSettings;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.member.BuilderSettings;
import dev.banyan.tree.nice.Nice;
import dev.banyan.tree.nice.NiceSettings;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeProtocol;
import dev.banyan.tree.sim.SimDelay;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated <em>group</em>, which is a set of nodes that share a distribution tree. The nodes join, leave and fail on
 * a simulated network, and the invariants of the tree are checked after every event. One run is determined by its
 * settings, its random seed and the calls that the driving code (the <em>scenario</em>) makes.
 *
 * <p><em>Core nodes</em> learn of each other from {@link SimMembership}, the membership service that stands in for
 * Pekko Cluster. <em>Edge nodes</em> are outside that cluster, and join through core nodes (their <em>seeds</em>). A
 * node's <em>contacts</em> are the members that it knows and may ask when it looks for a place in the tree. Each start
 * of a node is a new <em>incarnation</em>, with a new ID.
 */
public final class SimGroup {
    /**
     * Creates the <em>builder</em> of a node, the protocol instance that discovers nearby members as candidate parents.
     * The builder must implement the protocol that the group's settings name.
     */
    @FunctionalInterface
    public interface BuilderFactory {
        /** Creates a new builder for a node. */
        TreeProtocol create(Member self, RandomGenerator random);

        /** Returns a factory for the protocol that the settings select. */
        static BuilderFactory of(BuilderSettings settings) {
            return settings::create;
        }

        /** Returns a factory for builders that run the {@link Nice} clustering protocol. */
        static BuilderFactory nice(NiceSettings settings) {
            return (self, random) -> new Nice(self.id(), settings, random);
        }
    }

    private static final int ROUNDS_WITHOUT_NEWS_MAX = 10;

    private final SimGroupSettings settings;
    private final BuilderFactory builders;
    private final Simulation simulation;
    private final SimMembership membership;
    private final TreeShapeWatch shape;
    private final StreamBook book = new StreamBook();
    private final ReceiptLedger receipts = new ReceiptLedger(this);
    private final SimOrigin origin;
    private final SimNode.Surroundings surroundings;
    private final List<@Nullable SimNode> nodes = new ArrayList<>();
    private final List<SimNode.Observer> observers = new ArrayList<>();
    /**
     * Maps incarnation numbers, which are unique within the group, to node indices. This lookup is faster than parsing
     * the index from a node's ID.
     */
    private int[] addresses = new int[64];

    /** The state that each node has saved for its next start, by index. */
    private final TreeMap<Integer, RememberedNetwork> remembered = new TreeMap<>();
    /** The indices of the core nodes; empty if all nodes are core nodes. */
    private List<Integer> cores = List.of();

    private SimValues values = SimValues.UNSEEN;
    private SimTraffic traffic = SimTraffic.UNSEEN;
    private IntFunction<Site> labels = index -> Site.NONE;
    private IntPredicate metered = index -> false;
    private SimReachability network = SimReachability.FULL;
    private int incarnations;
    private long ages;
    private int roundsWithoutNews;

    /**
     * Creates an empty group at virtual time 0.
     *
     * @param sizes computes the size of each message in bytes; {@link CodecSizes} uses the encoding of real nodes
     */
    public SimGroup(long seed, SimGroupSettings settings, SimDelay delay, BuilderFactory builders, WireSizes sizes) {
        this.settings = settings;
        this.builders = builders;
        this.simulation = new Simulation(seed, settings.network(), delay, SimWire.CATEGORIES);
        this.origin = new SimOrigin(simulation::nowNanos);
        this.surroundings = new SimNode.Surroundings(
                this::changed,
                simulation::isCalm,
                new RootHeartbeatWave(this, settings.attach()),
                this::address,
                starting -> starting.newLive(book, receipts),
                sizes,
                origin,
                () -> values,
                () -> traffic);
        this.membership = new SimMembership(new SplittableRandom(seed ^ 0x6d656d62L));
        simulation.check(new FanOutInvariant(this, settings.attach().outboundSlots()));
        simulation.check(new TransferBoundInvariant(this));
        simulation.check(new DeliveryInvariant());
        this.shape = new TreeShapeWatch(this);
        simulation.check(shape);
        refreshContacts();
    }

    /** Returns the underlying simulation, which schedules faults and runs the events. */
    public Simulation simulation() {
        return simulation;
    }

    /** Registers an observer of the tree events of all nodes. */
    public void observe(SimNode.Observer observer) {
        observers.add(observer);
    }

    /**
     * Makes the given nodes core nodes, and all others edge nodes that use them as seeds. Edge nodes find their
     * contacts as real nodes do: through the seeds, and through a table of all members that every node replicates.
     * Simulating that table takes time and memory quadratic in the group's size.
     *
     * @param coreNodes indices; at least one
     * @throws IllegalStateException if a node has already joined
     */
    public void useEdgeNodes(List<Integer> coreNodes) {
        if (incarnations > 0 || coreNodes.isEmpty()) {
            throw new IllegalStateException("name at least one core node, before the first node joins");
        }
        cores = List.copyOf(coreNodes);
    }

    /**
     * Starts a node, replacing any node that is running at this index. {@code rootPreference} is part of the node's
     * {@link Rank}, which decides which member becomes the root.
     */
    public NodeId join(int index, int rootPreference) {
        incarnations++;
        boolean edge = !cores.isEmpty() && !cores.contains(index);
        return start(
                edge ? SimNames.edge(index, incarnations) : SimNames.id(index, incarnations), rootPreference, false);
    }

    /**
     * Starts an edge node that accepts no incoming connections. The run fails if another node tries to connect to it.
     * Requires {@link #useEdgeNodes}.
     */
    public NodeId joinOutbound(int index) {
        return start(SimNames.outbound(index, ++incarnations), 0, true);
    }

    /**
     * Starts an edge node that advertises a port to which no other node can connect. Requires {@link #useEdgeNodes}.
     */
    public NodeId joinUnreachable(int index, int rootPreference) {
        return start(SimNames.edge(index, ++incarnations), rootPreference, true);
    }

    private NodeId start(NodeId id, int rootPreference, boolean firewalled) {
        if (id.isEdge() && cores.isEmpty()) {
            throw new IllegalStateException("an edge node needs seeds; call useEdgeNodes first");
        }
        int index = SimNames.index(id);
        if (incarnations == addresses.length) {
            addresses = Arrays.copyOf(addresses, 2 * incarnations);
        }
        addresses[incarnations] = index;
        Member self = new Member(
                        id,
                        Rank.of(rootPreference, settings.fanOut(), ++ages, id),
                        settings.fanOut(),
                        Integer.toString(index))
                .in(labels.apply(index))
                .with(new Connectivity("", metered.test(index)));
        RandomGenerator random = new SplittableRandom(simulation.seed() * 31 + incarnations);
        SimNode node = new SimNode(
                self,
                new BuilderCore(settings.builder().protocol(), builders.create(self, random)),
                new Attachment(self, settings.attach(), random, () -> !firewalled),
                settings,
                bootstrap(id, index, firewalled),
                random,
                surroundings);
        while (nodes.size() <= index) {
            nodes.add(null);
        }
        nodes.set(index, node);
        simulation.restart(index, node);
        return id;
    }

    private SimNode.Bootstrap bootstrap(NodeId id, int index, boolean firewalled) {
        Optional<SimSeeds.Setup> seeds = cores.isEmpty()
                ? Optional.empty()
                : Optional.of(new SimSeeds.Setup(
                        cores,
                        remembered.getOrDefault(index, RememberedNetwork.NONE),
                        saved -> remembered.put(index, saved),
                        network,
                        metered.test(index)));
        SimReachability around = network;
        Optional<SimFirewall> firewall = firewalled || !around.equals(SimReachability.FULL)
                ? Optional.of(new SimFirewall(
                        index, (from, to) -> around.canDial(from, to) && !(firewalled && to == index), firewalled))
                : Optional.empty();
        if (id.isEdge()) {
            return new SimNode.Bootstrap(List.of(), seeds, firewall);
        }
        membership.add(id);
        return new SimNode.Bootstrap(membership.contactsOf(id), seeds, firewall);
    }

    /** Kills a node, which sends no leave messages. The membership service removes it after the configured delay. */
    public void crash(int index) {
        node(index).ifPresent(node -> {
            simulation.crash(index);
            nodes.set(index, null);
            simulation.at(
                    simulation.nowNanos() + settings.membershipDelay().toNanos(),
                    "membership drops " + node.id(),
                    () -> membership.remove(node.id()));
        });
    }

    /**
     * Makes a node send a file to the group.
     *
     * @param stripes the number of trees over which the file's chunks are spread round-robin. If it is 1 and all
     *     members are recipients, the chunks follow the group's tree
     * @return the id that the transfer will have
     */
    public TransferId send(int index, long fileBytes, int chunkBytes, int stripes) {
        return send(index, fileBytes, chunkBytes, stripes, RecipientSet.ALL);
    }

    /** Like {@link #send(int, long, int, int)}, but only to the given recipients. */
    public TransferId send(int index, long fileBytes, int chunkBytes, int stripes, RecipientSet takers) {
        SimNode source = node(index).orElseThrow(() -> new IllegalStateException("node " + index + " is not running"));
        simulation.command(index, new SimNode.SendFile(fileBytes, chunkBytes, stripes, takers));
        return source.transfers().nextId();
    }

    /**
     * Like {@link #send(int, long, int, int)}, but for content from a pipe, which is sent while the producer is still
     * writing it.
     */
    public TransferId send(int index, SimProducer producer, int chunkBytes, int stripes) {
        SimNode source = node(index).orElseThrow(() -> new IllegalStateException("node " + index + " is not running"));
        simulation.command(index, new SimNode.SendStream(producer, chunkBytes, stripes));
        return source.transfers().nextId();
    }

    /**
     * Sets a node's {@code banyan.bulk.cross-site-limit}, the rate limit for file data between sites (locations such as
     * data centres).
     */
    public void limitCrossSite(int index, long bitsPerSecond) {
        simulation.command(index, new SimNode.LimitCrossSite(bitsPerSecond));
    }

    /**
     * Makes a node write its own value in a table of the group's <em>shared state</em>, which all members replicate. An
     * empty value removes the node's value.
     */
    public void put(int index, String table, Optional<Value> value) {
        simulation.command(index, new SimNode.PutValue(table, value));
    }

    /** Makes a node send a query to all running members. */
    public void ask(int index, long id, Duration atMost) {
        StateMessage.Asked question =
                new StateMessage.Asked(id, "any", new Value(new byte[] {1}), atMost.toMillis(), List.of());
        List<String> members = alive().stream().map(node -> node.id().name()).toList();
        simulation.command(index, new SimNode.Ask(question, members));
    }

    /** Sets the observer of changes to the tables that the members replicate. */
    public void watchValues(SimValues watcher) {
        values = watcher;
    }

    /** Sets the observer of the transfer traffic that members receive. */
    public void watchTraffic(SimTraffic watcher) {
        traffic = watcher;
    }

    /** Sets the site (location, such as a data centre) of each node that starts from now on, by index. */
    public void labelSites(IntFunction<Site> sites) {
        labels = sites;
    }

    /**
     * Sets which of the nodes that start from now on have {@code banyan.link.metered}, by index. Such a node has a
     * connection that is billed by volume, and so pings its parent rarely.
     */
    public void meter(IntPredicate nodes) {
        metered = nodes;
    }

    /** Sets which connections are possible. Call it before the first node joins; core nodes must reach each other. */
    public void restrict(SimReachability reachability) {
        network = reachability;
    }

    /** Returns the <em>origin</em>, a server outside the group from which members download content. */
    public SimOrigin origin() {
        return origin;
    }

    /** Makes a client of the node request content from the origin. */
    public void want(int index, String key) {
        simulation.command(index, new SimNode.WantContent(key, false));
    }

    /** Makes the node obtain content from the origin and send it to all members. */
    public void preload(int index, String key) {
        simulation.command(index, new SimNode.WantContent(key, true));
    }

    /**
     * Makes a node open a publisher, and returns the id of the <em>stream</em>, the sequence of that publisher's
     * messages.
     *
     * @param number distinguishes the node's publishers; starts at 1
     */
    public StreamId openPublisher(int index, String topic, int number) {
        SimNode node = node(index).orElseThrow(() -> new IllegalStateException("node " + index + " is not running"));
        StreamId stream = new StreamId(topic, node.id(), number);
        simulation.command(index, new SimLive.Command.Open(stream));
        return stream;
    }

    /**
     * Publishes messages of {@code bytes} each on a stream. Has no effect if the publisher's node is no longer running.
     */
    public void publish(StreamId stream, int messages, int bytes, boolean receipts) {
        node(stream.publisher())
                .ifPresent(node -> simulation.command(
                        SimNames.index(node.id()), new SimLive.Command.Publish(stream, messages, bytes, receipts)));
    }

    /** Ends a stream. Has no effect if the publisher's node is no longer running. */
    public void closePublisher(StreamId stream) {
        node(stream.publisher())
                .ifPresent(node -> simulation.command(SimNames.index(node.id()), new SimLive.Command.Close(stream)));
    }

    /**
     * The number of messages published on a stream so far, including those that flow control still holds back at the
     * publisher.
     */
    public long published(StreamId stream) {
        return book.count(stream);
    }

    /**
     * Makes a node subscribe to a topic.
     *
     * @param number distinguishes the node's subscriptions
     */
    public void subscribe(int index, long number, String topic, StartAt start, SlowPolicy policy) {
        receipts.subscribed(index, topic);
        simulation.command(index, new SimLive.Command.Subscribe(number, topic, start, policy));
    }

    /**
     * Sets the rate at which a subscriber consumes messages.
     *
     * @param bytesPerSecond 0 pauses the subscriber; {@link Long#MAX_VALUE}, the default, is unlimited
     */
    public void pace(int index, long number, long bytesPerSecond) {
        simulation.command(index, new SimLive.Command.Pace(number, bytesPerSecond));
    }

    /** Ends a subscription. */
    public void unsubscribe(int index, long number) {
        simulation.command(index, new SimLive.Command.Unsubscribe(number));
    }

    /** Asks a node to leave gracefully. */
    public void leave(int index) {
        node(index).ifPresent(node -> {
            simulation.command(index, new Input.LeaveRequested());
            membership.remove(node.id());
        });
    }

    private void changed(long now, NodeId node, TreeEvent event) {
        if (event instanceof TreeEvent.Left) {
            int index = SimNames.index(node);
            simulation.at(now + 1, node + " has left", () -> {
                Optional<SimNode> there = node(index);
                if (there.isPresent() && there.get().id().equals(node)) {
                    simulation.crash(index);
                    nodes.set(index, null);
                }
            });
        }
        if (event instanceof TreeEvent.ParentChanged) {
            shape.parentChanged(SimNames.index(node));
        }
        observers.forEach(o -> o.changed(now, node, event));
    }

    private int address(NodeId id) {
        return addresses[(int) id.incarnation()];
    }

    private void refreshContacts() {
        simulation.at(simulation.nowNanos() + settings.contactsEvery().toNanos(), "contacts refresh", () -> {
            if (isContactsNews()) {
                tellContacts();
            }
            refreshContacts();
        });
    }

    /**
     * Whether this periodic refresh must send the core nodes their contacts. It must after a membership change, and
     * also every {@value #ROUNDS_WITHOUT_NEWS_MAX} refreshes, to renew the randomly chosen part of each node's
     * contacts.
     */
    private boolean isContactsNews() {
        boolean news = membership.takeChanged() || ++roundsWithoutNews >= ROUNDS_WITHOUT_NEWS_MAX;
        if (news) {
            roundsWithoutNews = 0;
        }
        return news;
    }

    private void tellContacts() {
        for (SimNode node : alive()) {
            if (!node.id().isEdge()) {
                simulation.command(node.index(), new Input.ContactsChanged(membership.contactsOf(node.id())));
            }
        }
    }

    /** Returns the running node at an index, if any. */
    public Optional<SimNode> node(int index) {
        return Optional.ofNullable(nodeAt(index));
    }

    /** Returns the running node at an index; null if there is none. */
    @Nullable
    SimNode nodeAt(int index) {
        return index < nodes.size() ? nodes.get(index) : null;
    }

    /** Returns the node with this id, if that incarnation is still running. */
    public Optional<SimNode> node(NodeId id) {
        return node(SimNames.index(id)).filter(n -> n.id().equals(id));
    }

    /** One more than the largest index that ever had a node. */
    int indexBound() {
        return nodes.size();
    }

    /** Returns all running nodes in index order, including those that {@link Simulation#freeze} has suspended. */
    public List<SimNode> alive() {
        List<SimNode> alive = new ArrayList<>();
        for (SimNode node : nodes) {
            if (node != null) {
                alive.add(node);
            }
        }
        return alive;
    }

    /** Describes why the running nodes do not form a single tree; empty if they do. */
    public Optional<String> notOneTree() {
        return TreeShape.notOneTree(this);
    }

    /**
     * The maximum number of children of a member, not counting the additional children that {@link
     * AttachSettings#outboundSlots} and {@link AttachSettings#natSlots} allow.
     */
    public int fanOut() {
        return settings.fanOut();
    }

    /**
     * The longest time that a cycle of parent pointers may last. It is the sum of three times: the timeout for the
     * heartbeats that the root sends down the tree, the time that a node then waits for an ancestor to find a new
     * parent, and the time allowed for the node's own attempt to attach to a new parent.
     */
    long cycleBoundNanos() {
        AttachSettings a = settings.attach();
        return a.beaconTimeout().toNanos()
                + a.orphanGrace().toNanos()
                + 2 * a.requestTimeout().toNanos()
                + AttachSettings.RESERVATION_TIME.toNanos();
    }
}
