package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.attach.RootHeartbeatStream;
import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.sim.SimEffect;
import dev.banyan.tree.sim.SimEvent;
import dev.banyan.tree.sim.SimProcess;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One simulated node. It runs the same {@link GroupCore} as a real node, with simulated links, disk and time. This
 * class only dispatches each event to the responsible component.
 */
public final class SimNode implements SimProcess {
    /** Observes the tree events of nodes. It is called synchronously, within the simulation event that causes them. */
    @FunctionalInterface
    public interface Observer {
        /** Called when the tree has changed at a node. */
        void changed(long nowNanos, NodeId node, TreeEvent event);
    }

    /** The command of {@link SimGroup#send}. */
    record SendFile(long fileBytes, int chunkBytes, int stripes, RecipientSet recipients) {}

    final SimShell shell;
    final SimTree tree;
    final SimLinks links;
    final SimApplication application;
    private final SimTransfers transfers;
    private final GroupCore group;
    private final List<NodeId> initialContacts;
    /** Null in a group without edge nodes. */
    private final @Nullable SimSeeds seeds;

    /** Null if the node accepts all connections. */
    private final @Nullable SimFirewall firewall;

    private final SimGroup world;
    /** The parent through which this node follows a {@link RootHeartbeatStream}; null if root heartbeats arrive as messages. */
    private @Nullable SimNode heartbeatParent;

    private long lastPositionVersion;
    private boolean mayHaveChangedTree;

    /**
     * The information with which a node finds its group.
     *
     * @param cluster the cluster's members when a core node starts, oldest first, including that node; empty for an
     *     edge node
     * @param seeds configures the protocol by which edge nodes join through core nodes; empty in a group without edge
     *     nodes
     * @param firewall empty if all nodes can connect to this node
     */
    record Bootstrap(List<NodeId> cluster, Optional<SimSeeds.Setup> seeds, Optional<SimFirewall> firewall) {}

    SimNode(
            Member self,
            BuilderCore builder,
            Attachment attachment,
            Bootstrap bootstrap,
            RandomGenerator random,
            SimGroup world) {
        this.initialContacts = List.copyOf(bootstrap.cluster());
        this.firewall = bootstrap.firewall().orElse(null);
        this.world = world;
        this.shell = new SimShell(self.id(), world.sizes);
        this.links = new SimLinks(shell, world.settings.liveness(), world.simulation()::isCalm);
        this.tree = new SimTree(this, builder, world);
        this.application = world.newApplication(this);
        this.group = new GroupCore(
                self,
                attachment,
                world.settings.group(),
                new GroupCore.Host(tree, () -> tree, application, application::newStreamHost));
        this.transfers = new SimTransfers(this, random, world);
        this.seeds = bootstrap
                .seeds()
                .map(setup -> new SimSeeds(shell, setup, random, group))
                .orElse(null);
    }

    /** The node's ID, which changes with each restart. */
    public NodeId id() {
        return shell.id;
    }

    GroupCore group() {
        return group;
    }

    /** Returns the state machine that maintains this node's parent and children in the tree. */
    public Attachment attachment() {
        return group.attachment();
    }

    int index() {
        return shell.index;
    }

    /** Follows the stream as if {@code from} forwarded it. Returns whether to repeat the call on the children. */
    boolean followHeartbeats(RootHeartbeatStream stream, SimNode from) {
        boolean changed = attachment()
                .followHeartbeats(stream, from.id(), from.attachment().delayNanos());
        if (changed) {
            heartbeatParent = from;
        }
        return changed;
    }

    /** Whether this node follows a heartbeat stream through the given node. */
    boolean followsHeartbeatsVia(SimNode node) {
        return heartbeatParent == node;
    }

    /** Stops following the heartbeat stream, and returns the former {@link #heartbeatParent}. */
    @Nullable
    SimNode unfollowHeartbeats() {
        SimNode former = heartbeatParent;
        heartbeatParent = null;
        attachment().unfollowHeartbeats();
        return former;
    }

    /** Visits the peer of every open connection to a parent or child. */
    void forEachTreePeer(SimTree.PeerVisitor visitor) {
        tree.forEachPeer(visitor);
    }

    public SimTransfers transfers() {
        return transfers;
    }

    void contactsChanged(List<NodeId> oldestFirst) {
        if (seeds != null) {
            seeds.contactsChanged(oldestFirst);
        }
    }

    void changed(TreeEvent event) {
        if (seeds != null) {
            seeds.treeChanged(event);
        }
        world.onTreeEvent(shell.now(), shell.id, event);
    }

    @Override
    public List<SimEffect> handle(long nowNanos, SimEvent event) {
        shell.setNow(nowNanos);
        dispatch(event);
        tree.tick();
        links.tick();
        if (group.nextWakeNanos() <= nowNanos) {
            group.tick(nowNanos);
        }
        transfers.tick();
        if (seeds != null) {
            seeds.tick();
        }
        while (shell.runDueTask()) {
            // A task may schedule further tasks that are already due.
        }
        long version = attachment().positionVersion();
        mayHaveChangedTree = version != lastPositionVersion;
        lastPositionVersion = version;
        if (mayHaveChangedTree && heartbeatParent != null && attachment().heartbeatStream() == null) {
            world.rootHeartbeats.stopFollowing(this);
        }
        List<SimEffect> effects = shell.takeEffects();
        if (firewall != null) {
            firewall.recordSent(nowNanos, effects);
        }
        return effects;
    }

    /** Whether the last event may have changed this node's parent, children or root. */
    boolean mayHaveChangedTree() {
        return mayHaveChangedTree;
    }

    /** Passes an event to its handler. The cases are tested in order, so the most frequent come first. */
    private void dispatch(SimEvent event) {
        switch (event) {
            case SimEvent.Datagram datagram -> received(datagram);
            case SimEvent.Wake _ -> {}
            case SimEvent.LinkMessage message -> linkMessage(message);
            case SimEvent.Started _ -> start();
            case SimEvent.LinkRequested request -> linkRequested(request);
            case SimEvent.LinkOpened opened -> linkOpened(opened);
            case SimEvent.LinkRefused refused ->
                linkEnded(
                        refused.link(),
                        "refused: " + refused.reason(),
                        false,
                        !refused.reason().equals(SimFirewall.BLOCKED));
            case SimEvent.LinkClosed closed -> linkEnded(closed.link(), closed.cause(), closed.processGone(), false);
            case SimEvent.LinkDrained drained -> linkDrained(drained);
            case SimEvent.Command command -> execute(command);
        }
    }

    private void received(SimEvent.Datagram datagram) {
        if (firewall != null && !firewall.admitDatagram(shell.now(), datagram.from())) {
            return;
        }
        if (datagram.message() instanceof SimWire.Mail mail) {
            received(mail);
        } else if (seeds != null && datagram.message() instanceof SimWire.Seed mail) {
            seeds.received(mail);
        } else if (seeds != null && (firewall == null || firewall.acceptsDial(datagram.from()))) {
            seeds.received((SimWire.DialBack) datagram.message());
        }
    }

    private void received(SimWire.Mail mail) {
        if (!mail.to().equals(shell.id)) {
            return;
        }
        if (mail.message() instanceof AttachMessage) {
            group.mailReceived(shell.now(), mail.from(), mail.message());
        } else {
            tree.runBuilder(new Input.Received(mail.from(), mail.message()));
        }
    }

    @Override
    public long nextWakeNanos() {
        long next = Math.min(tree.nextWakeNanos(), links.nextWakeNanos());
        next = Math.min(next, group.nextWakeNanos());
        next = seeds == null ? next : Math.min(next, seeds.nextWakeNanos());
        return Math.min(Math.min(next, transfers.nextWakeNanos()), shell.nextWakeNanos());
    }

    @Override
    public void beforeDisturbance(long nowNanos) {
        links.resumePings(nowNanos);
        world.rootHeartbeats.stopFollowing(this);
    }

    private void start() {
        if (seeds != null) {
            group.register(shell.now());
            seeds.start();
        }
        if (!initialContacts.isEmpty()) {
            group.contacts(shell.now(), initialContacts);
        }
    }

    private void linkRequested(SimEvent.LinkRequested event) {
        SimWire.Hello hello = (SimWire.Hello) event.hello();
        if (!hello.to().isDialable()) {
            throw new IllegalStateException(hello.from() + " has dialled " + hello.to() + ", which only dials out");
        } else if (firewall != null && !firewall.acceptsDial(SimNames.index(hello.from()))) {
            if (firewall.failsDialsFast()) {
                shell.refuseLink(event.link(), SimFirewall.BLOCKED);
            }
        } else if (!hello.to().equals(shell.id)) {
            shell.refuseLink(event.link(), "this is " + shell.id + ", not " + hello.to());
        } else if (hello.kind() instanceof LinkKind.Tree kind) {
            tree.linkRequested(event.link(), hello, kind);
        } else if (hello.kind() instanceof LinkKind.Bulk kind) {
            transfers.linkRequested(event.link(), hello.from(), kind);
        } else {
            shell.refuseLink(event.link(), "unsupported link kind");
        }
    }

    private void linkOpened(SimEvent.LinkOpened event) {
        if (!tree.opened(event.link())) {
            transfers.dialSucceeded(event.link());
        }
    }

    private void linkEnded(long link, String cause, boolean processGone, boolean refused) {
        if (!tree.closed(link, cause, processGone)) {
            transfers.closed(link, processGone, refused);
        }
    }

    private void linkMessage(SimEvent.LinkMessage event) {
        links.received(event.link());
        int treeLinkNumber = tree.linkNumber(event.link());
        if (event.message() instanceof SimWire.Ping ping) {
            links.pingReceived(event.link(), ping);
        } else if (treeLinkNumber == 0) {
            transfers.received(event.link(), event.message());
        } else if (event.message() instanceof TreeMessage message) {
            group.received(shell.now(), treeLinkNumber, message);
        } else if (event.message() instanceof SimWire.Coordination coordination) {
            world.trafficWatcher().messageArrived(shell.id, coordination.message());
            group.received(shell.now(), treeLinkNumber, coordination.message());
        } else if (event.message() instanceof SimWire.State state) {
            group.received(shell.now(), treeLinkNumber, state.message());
        } else {
            application.received(treeLinkNumber, (SimWire) event.message());
        }
    }

    private void linkDrained(SimEvent.LinkDrained event) {
        tree.drained(event.link(), event.unsentBytes());
        transfers.drained(event.link(), event.unsentBytes());
        application.drained(event.link(), event.unsentBytes());
    }

    private void execute(SimEvent.Command event) {
        switch (event.command()) {
            case Input.LeaveRequested _ -> group.leave(shell.now());
            case Input.ContactsChanged changed -> group.contacts(shell.now(), changed.oldestFirst());
            case Input.Received received -> group.mailReceived(shell.now(), received.from(), received.message());
            case SendFile file ->
                transfers.send(file.fileBytes(), file.chunkBytes(), file.stripes(), file.recipients());
            default -> application.execute(event.command());
        }
    }
}
