package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.tree.attach.AttachSettings;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.member.BuilderCore;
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
 * A simulated group. Its nodes join, leave and fail on a simulated network, and the invariants are checked after every
 * event. One run is determined by its settings, its random seed and the scenario's calls.
 *
 * <p>Its nodes build the tree and transfer files. A subclass adds other workloads through {@link #newApplication}.
 */
public class SimGroup {
    /** Creates a node's tree builder, which must implement the protocol that the group's settings name. */
    @FunctionalInterface
    public interface BuilderFactory {
        /** Creates a new builder for a node. */
        TreeProtocol create(Member self, RandomGenerator random);
    }

    /** The time from a crash until the simulated membership service ({@link SimMembership}) removes the node. */
    private static final Duration MEMBERSHIP_DELAY = Duration.ofSeconds(10);
    /** The interval at which {@link SimMembership} is polled for changes to send to the core nodes. */
    private static final Duration CONTACTS_EVERY = Duration.ofSeconds(2);

    private static final int CONTACT_REDRAW_ROUNDS = 10;

    final SimGroupSettings settings;
    final WireSizes sizes;
    final RootHeartbeatWave rootHeartbeats;
    private final BuilderFactory builders;
    private final Simulation simulation;
    private final SimMembership membership;
    private final CycleInvariant cycleInvariant;
    private final List<@Nullable SimNode> nodes = new ArrayList<>();
    private final List<SimNode.Observer> observers = new ArrayList<>();
    /** The node indices by incarnation, which is unique within the group. Faster than parsing a node's ID. */
    private int[] indexByIncarnation = new int[64];

    /** The state that each node has saved for its next start, by index. */
    private final TreeMap<Integer, RememberedNetwork> remembered = new TreeMap<>();
    /** The indices of the core nodes; empty if all nodes are core nodes. */
    private List<Integer> cores = List.of();

    private SimTraffic trafficWatcher = SimTraffic.IGNORED;
    private IntFunction<Site> siteByIndex = _ -> Site.NONE;
    private IntPredicate metered = _ -> false;
    private SimReachability networkReachability = SimReachability.FULL;
    private int lastIncarnation;
    private long lastJoinOrder;
    private int unchangedRounds;

    /** Creates an empty group at virtual time 0. */
    public SimGroup(long seed, SimGroupSettings settings, SimDelay delay, BuilderFactory builders, WireSizes sizes) {
        this.settings = settings;
        this.builders = builders;
        this.simulation = new Simulation(seed, settings.network(), delay, SimWire.CATEGORIES);
        this.sizes = sizes;
        this.rootHeartbeats = new RootHeartbeatWave(this, settings.attach(), sizes);
        this.membership = new SimMembership(new SplittableRandom(seed ^ 0x6d656d62L));
        simulation.addInvariant(new FanOutInvariant(this, settings.attach().outboundSlots()));
        simulation.addInvariant((_, changed) -> {
            SimNode node = nodeAt(changed);
            return node == null ? Optional.empty() : node.transfers().windowViolation();
        });
        this.cycleInvariant = new CycleInvariant(this);
        simulation.addInvariant(cycleInvariant);
        scheduleContactRefresh();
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
     * contacts (candidate parents) as real nodes do: through the seeds, and through a table of all members that every node replicates.
     * Simulating that table takes time and memory quadratic in the group's size.
     *
     * @param coreNodes indices; at least one
     * @throws IllegalStateException if a node has already joined
     */
    public void useEdgeNodes(List<Integer> coreNodes) {
        if (lastIncarnation > 0 || coreNodes.isEmpty()) {
            throw new IllegalStateException("name at least one core node, before the first node joins");
        }
        cores = List.copyOf(coreNodes);
    }

    /** Starts a node, replacing any node at this index. {@code rootPreference} is part of the node's {@link Rank}. */
    public NodeId join(int index, int rootPreference) {
        lastIncarnation++;
        boolean edge = !cores.isEmpty() && !cores.contains(index);
        return start(
                edge ? SimNames.edgeId(index, lastIncarnation) : SimNames.id(index, lastIncarnation),
                rootPreference,
                false);
    }

    /** Starts an edge node that only dials out; the run fails if it is dialled. Requires {@link #useEdgeNodes}. */
    public NodeId joinOutbound(int index) {
        return start(SimNames.outboundId(index, ++lastIncarnation), 0, true);
    }

    /** Starts an edge node that advertises an unreachable port. Requires {@link #useEdgeNodes}. */
    public NodeId joinUnreachable(int index, int rootPreference) {
        return start(SimNames.edgeId(index, ++lastIncarnation), rootPreference, true);
    }

    private NodeId start(NodeId id, int rootPreference, boolean firewalled) {
        if (id.isEdge() && cores.isEmpty()) {
            throw new IllegalStateException("an edge node needs seeds; call useEdgeNodes first");
        }
        int index = SimNames.index(id);
        if (lastIncarnation == indexByIncarnation.length) {
            indexByIncarnation = Arrays.copyOf(indexByIncarnation, 2 * lastIncarnation);
        }
        indexByIncarnation[lastIncarnation] = index;
        Member self = new Member(
                        id,
                        Rank.of(rootPreference, settings.fanOut(), ++lastJoinOrder, id),
                        settings.fanOut(),
                        Integer.toString(index))
                .withSite(siteByIndex.apply(index))
                .withConnectivity(new Connectivity("", metered.test(index)));
        RandomGenerator random = new SplittableRandom(simulation.seed() * 31 + lastIncarnation);
        SimNode node = new SimNode(
                self,
                new BuilderCore(settings.builder().protocol(), builders.create(self, random)),
                new Attachment(self, settings.attach(), random, () -> !firewalled),
                bootstrap(id, index, firewalled),
                random,
                this);
        while (nodes.size() <= index) {
            nodes.add(null);
        }
        nodes.set(index, node);
        simulation.restart(index, node);
        return id;
    }

    /** Creates the application of a node that is being constructed. */
    SimApplication newApplication(SimNode node) {
        return new SimApplication(node);
    }

    private SimNode.Bootstrap bootstrap(NodeId id, int index, boolean firewalled) {
        Optional<SimSeeds.Setup> seeds = cores.isEmpty()
                ? Optional.empty()
                : Optional.of(new SimSeeds.Setup(
                        cores,
                        remembered.getOrDefault(index, RememberedNetwork.NONE),
                        saved -> remembered.put(index, saved),
                        networkReachability,
                        metered.test(index)));
        SimReachability reachability = networkReachability;
        Optional<SimFirewall> firewall = firewalled || !reachability.equals(SimReachability.FULL)
                ? Optional.of(new SimFirewall(
                        index,
                        (from, to) -> reachability.canDial(from, to) && !(firewalled && to == index),
                        firewalled))
                : Optional.empty();
        if (id.isEdge()) {
            return new SimNode.Bootstrap(List.of(), seeds, firewall);
        }
        membership.add(id);
        return new SimNode.Bootstrap(membership.contactsOf(id), seeds, firewall);
    }

    /**
     * Kills a node without letting it send leave messages. The membership service removes it after
     * {@link #MEMBERSHIP_DELAY}.
     */
    public void crash(int index) {
        node(index).ifPresent(node -> {
            simulation.crash(index);
            nodes.set(index, null);
            simulation.at(
                    simulation.nowNanos() + MEMBERSHIP_DELAY.toNanos(),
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
    public TransferId send(int index, long fileBytes, int chunkBytes, int stripes, RecipientSet recipients) {
        SimNode source = running(index);
        simulation.command(index, new SimNode.SendFile(fileBytes, chunkBytes, stripes, recipients));
        return source.transfers().nextId();
    }

    /** Sets the observer of the transfer traffic that members receive. */
    public void watchTraffic(SimTraffic watcher) {
        trafficWatcher = watcher;
    }

    SimTraffic trafficWatcher() {
        return trafficWatcher;
    }

    /** Sets the site of each node that starts from now on, by index. */
    public void setSites(IntFunction<Site> sites) {
        siteByIndex = sites;
    }

    /** Sets which of the nodes that start from now on have {@code banyan.link.metered}, by index. */
    public void setMetered(IntPredicate nodes) {
        metered = nodes;
    }

    /** Sets which connections are possible. Call it before the first node joins; core nodes must reach each other. */
    public void setReachability(SimReachability reachability) {
        networkReachability = reachability;
    }

    /** Asks a node to leave gracefully. */
    public void leave(int index) {
        node(index).ifPresent(node -> {
            simulation.command(index, new Input.LeaveRequested());
            membership.remove(node.id());
        });
    }

    void onTreeEvent(long now, NodeId node, TreeEvent event) {
        if (event instanceof TreeEvent.Left) {
            int index = SimNames.index(node);
            simulation.at(now + 1, node + " has left", () -> {
                if (node(node).isPresent()) {
                    simulation.crash(index);
                    nodes.set(index, null);
                }
            });
        }
        if (event instanceof TreeEvent.ParentChanged) {
            cycleInvariant.parentChanged(SimNames.index(node));
        }
        observers.forEach(o -> o.changed(now, node, event));
    }

    /** Returns the index of a current or former node. */
    int indexOf(NodeId id) {
        return indexByIncarnation[(int) id.incarnation()];
    }

    private void scheduleContactRefresh() {
        simulation.at(simulation.nowNanos() + CONTACTS_EVERY.toNanos(), "contacts refresh", () -> {
            if (takeContactsDue()) {
                sendContacts();
            }
            scheduleContactRefresh();
        });
    }

    /** Whether to send the core nodes their contacts: after a change, and periodically to draw new random contacts. */
    private boolean takeContactsDue() {
        boolean due = membership.takeChanged() || ++unchangedRounds >= CONTACT_REDRAW_ROUNDS;
        if (due) {
            unchangedRounds = 0;
        }
        return due;
    }

    private void sendContacts() {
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

    SimNode running(int index) {
        return node(index).orElseThrow(() -> new IllegalStateException("node " + index + " is not running"));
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
    public Optional<String> treeDefect() {
        return TreeShape.treeDefect(this);
    }

    /**
     * The longest time that a cycle of parent pointers may last. It is the sum of three parts: the timeout for the
     * heartbeats that the root sends down the tree, the time that a node then waits for an ancestor to find a new
     * parent, and the time allowed for the node's own attempt to attach to a new parent.
     */
    long maxCycleNanos() {
        AttachSettings a = settings.attach();
        return a.beaconTimeout().toNanos()
                + a.orphanGrace().toNanos()
                + 2 * a.requestTimeout().toNanos()
                + AttachSettings.RESERVATION_TIME.toNanos();
    }
}
