package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.core.GroupActions;
import dev.banyan.overlay.group.core.TransferActions;
import dev.banyan.overlay.group.core.TreeBacklog;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.member.BuilderCore;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.sim.SimEffect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs a simulated node's tree builder, which finds candidate parents. Also manages the node's tree links, and executes
 * the actions that the node's {@code GroupCore} requests.
 */
final class SimTree implements GroupActions, TransferActions, SimLinks.Owner {
    /** A visitor of the peers of tree links, with their indices. */
    interface PeerVisitor {
        void visit(NodeId peer, int peerIndex);
    }

    /** A tree link. The {@code GroupCore} identifies it by {@code linkNumber}, and the simulator by {@code linkId}. */
    private final class TreeLink implements TreeBacklog.Wire {
        final int linkNumber;
        final long linkId;
        final NodeId peer;
        final int peerIndex;

        final TreeBacklog backlog = new TreeBacklog(this);

        boolean open;
        /**
         * The estimated bytes in the send buffer. Grows when {@link #backlog} writes; corrected when the buffer drains.
         */
        long unsentBytes;

        TreeLink(int linkNumber, long linkId, NodeId peer) {
            this.linkNumber = linkNumber;
            this.linkId = linkId;
            this.peer = peer;
            this.peerIndex = SimNames.index(peer);
        }

        @Override
        public boolean isWritable() {
            return unsentBytes <= lowWaterBytes;
        }

        @Override
        public void write(TransferMessage message) {
            write(new SimWire.Coordination(message), shell.sizes.transferMessage(message));
        }

        @Override
        public void write(StateMessage message) {
            write(new SimWire.State(message), shell.sizes.state(message));
        }

        private void write(SimWire message, int payloadBytes) {
            unsentBytes += SimWire.FRAME_HEADER_BYTES + payloadBytes;
            simLinks.send(linkId, message, SimWire.FRAME_HEADER_BYTES + payloadBytes);
        }
    }

    private final SimShell shell;
    private final SimNode node;
    private final BuilderCore builder;
    private final SimLinks simLinks;
    private final SimGroup world;
    /**
     * The number of unsent bytes up to which a link counts as writable. The simulator reports that a send buffer has
     * drained only if more than this number of bytes was written to it.
     */
    private final long lowWaterBytes;

    private final TreeMap<NodeId, Long> pendingLinkByPeer = new TreeMap<>();
    /** The tree links. There are few, so a linear search suffices, even though every message needs one. */
    private final List<TreeLink> links = new ArrayList<>(4);

    SimTree(SimNode node, BuilderCore builder, SimGroup world) {
        this.lowWaterBytes = world.settings.network().linkBuffers().lowWaterBytes();
        this.shell = node.shell;
        this.node = node;
        this.builder = builder;
        this.simLinks = node.links;
        this.world = world;
    }

    // ---- the builder

    void runBuilder(Input input) {
        List<Effect> effects = builder.handle(shell.now(), input);
        for (int i = 0; i < effects.size(); i++) {
            execute(effects.get(i));
        }
    }

    private void execute(Effect effect) {
        switch (effect) {
            case Effect.Send send -> sendMail(send.to(), send.message());
            case Effect.OfferCandidates offer -> node.group().setCandidates(shell.now(), offer.nearestFirst());
            case Effect.Emit emit -> treeChanged(emit.event());
            case Effect.SendOnLink _, Effect.OpenLink _, Effect.AcceptLink _, Effect.RefuseLink _, Effect.CloseLink _ ->
                throw new IllegalStateException("a tree builder has no links, but requested " + effect);
        }
    }

    void tick() {
        if (builder.nextWakeNanos() <= shell.now()) {
            runBuilder(new Input.Tick());
        }
    }

    long nextWakeNanos() {
        return builder.nextWakeNanos();
    }

    @Override
    public void tellBuilder(Input input) {
        if (input instanceof Input.ContactsChanged changed) {
            node.contactsChanged(changed.oldestFirst());
        }
        shell.after(0, () -> runBuilder(input));
    }

    // ---- links

    private @Nullable TreeLink find(long linkId) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).linkId == linkId) {
                return links.get(i);
            }
        }
        return null;
    }

    private @Nullable TreeLink find(int linkNumber) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).linkNumber == linkNumber) {
                return links.get(i);
            }
        }
        return null;
    }

    /** Returns the {@code GroupCore}'s number of an open tree link; 0 for any other link. */
    int linkNumber(long linkId) {
        TreeLink treeLink = find(linkId);
        return treeLink == null || !treeLink.open ? 0 : treeLink.linkNumber;
    }

    /** Returns the simulator's id of an open tree link; 0 if there is no such link. */
    long linkId(int linkNumber) {
        TreeLink treeLink = find(linkNumber);
        return treeLink == null || !treeLink.open ? 0 : treeLink.linkId;
    }

    /** Visits the peer of every open tree link, in the order in which the links were created. */
    void forEachPeer(PeerVisitor visitor) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).open) {
                visitor.visit(links.get(i).peer, links.get(i).peerIndex);
            }
        }
    }

    void linkRequested(long linkId, SimWire.Hello hello, LinkKind.Tree kind) {
        NodeId from = hello.from();
        Long replacedLink = pendingLinkByPeer.put(from, linkId);
        if (replacedLink != null) {
            shell.refuseLink(replacedLink, "replaced by a new connection");
        }
        node.group().linkOffered(shell.now(), from, kind.reservation(), hello.request());
    }

    /** Handles a successful dial, and returns whether the connection is a tree link. */
    boolean opened(long linkId) {
        TreeLink treeLink = find(linkId);
        if (treeLink != null) {
            markOpen(treeLink);
            node.group().linkOpened(shell.now(), treeLink.linkNumber);
        }
        return treeLink != null;
    }

    void drained(long linkId, long unsentBytes) {
        TreeLink treeLink = find(linkId);
        if (treeLink != null) {
            treeLink.unsentBytes = unsentBytes;
            treeLink.backlog.resume();
        }
    }

    private void markOpen(TreeLink treeLink) {
        treeLink.open = true;
        simLinks.opened(treeLink.linkId, this);
        revisitChildrenOnNextBeacon();
    }

    /** Handles a closed link, and returns whether it was a tree link or a pending request for one. */
    boolean closed(long linkId, String cause, boolean processGone) {
        TreeLink treeLink = find(linkId);
        if (treeLink == null) {
            return pendingLinkByPeer.values().removeIf(pendingLink -> pendingLink == linkId);
        }
        links.remove(treeLink);
        simLinks.closed(linkId);
        node.group().linkClosed(shell.now(), treeLink.linkNumber, cause, processGone);
        return true;
    }

    @Override
    public void dial(int linkNumber, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request) {
        if (SimNames.index(to) == node.index() && !to.equals(shell.id)) {
            // The target is this node's own earlier incarnation. On a real node, the handshake would fail.
            shell.after(0, () -> node.group().linkClosed(shell.now(), linkNumber, "the peer has restarted", false));
            return;
        }
        TreeLink treeLink = new TreeLink(linkNumber, shell.newLinkId(), to);
        links.add(treeLink);
        shell.dial(
                treeLink.linkId,
                treeLink.peerIndex,
                new SimWire.Hello(shell.id, to, new LinkKind.Tree(reservation), request));
    }

    @Override
    public void accept(int linkNumber, NodeId peer) {
        Long linkId = pendingLinkByPeer.remove(peer);
        if (linkId == null) {
            shell.after(
                    0, () -> node.group().linkClosed(shell.now(), linkNumber, "the peer is no longer waiting", false));
            return;
        }
        TreeLink treeLink = new TreeLink(linkNumber, linkId, peer);
        links.add(treeLink);
        shell.acceptLink(linkId);
        markOpen(treeLink);
        shell.after(0, () -> node.group().linkOpened(shell.now(), linkNumber));
    }

    @Override
    public void refuse(NodeId peer, String reason) {
        Long linkId = pendingLinkByPeer.remove(peer);
        if (linkId != null) {
            shell.refuseLink(linkId, reason);
        }
    }

    @Override
    public void setKeepAliveInterval(int linkNumber, long keepAliveNanos) {
        TreeLink treeLink = find(linkNumber);
        if (treeLink != null) {
            simLinks.setKeepAlive(treeLink.linkId, keepAliveNanos);
            revisitChildrenOnNextBeacon();
        }
    }

    @Override
    public void close(int linkNumber, String reason) {
        TreeLink treeLink = find(linkNumber);
        if (treeLink != null) {
            treeLink.backlog.flush();
            links.remove(treeLink);
            simLinks.close(treeLink.linkId, reason);
        }
    }

    @Override
    public void rttChanged(long linkId, long nanos) {
        TreeLink treeLink = find(linkId);
        if (treeLink != null) {
            node.group().rttMeasured(shell.now(), treeLink.linkNumber, nanos);
        }
        revisitChildrenOnNextBeacon();
    }

    private void revisitChildrenOnNextBeacon() {
        if (node.attachment().heartbeatStream() != null) {
            world.rootHeartbeats.revisitChildren(shell.index);
        }
    }

    @Override
    public void suspected(long linkId, boolean suspected) {
        TreeLink treeLink = find(linkId);
        if (treeLink != null) {
            node.group().linkSuspected(shell.now(), treeLink.linkNumber, suspected);
        }
    }

    @Override
    public void timedOut(long linkId) {
        closed(linkId, "silent", false);
    }

    // ---- messages

    @Override
    public void sendMail(NodeId to, TreeMessage message) {
        SimWire.Mail mail = new SimWire.Mail(shell.id, to, message);
        shell.addEffect(new SimEffect.SendDatagram(world.indexOf(to), mail, mail.bytes(shell.sizes)));
    }

    @Override
    public void send(int linkNumber, TreeMessage message) {
        TreeLink treeLink = find(linkNumber);
        if (treeLink == null) {
            return;
        }
        if (message instanceof AttachMessage.RootHeartbeat beacon && simLinks.isResting(treeLink.linkId)) {
            world.rootHeartbeats.sendToSubtree(shell.id, treeLink.peer, beacon);
        } else {
            simLinks.send(treeLink.linkId, message, SimWire.FRAME_HEADER_BYTES + shell.sizes.treeMessage(message));
        }
    }

    @Override
    public void send(int linkNumber, TransferMessage message) {
        TreeLink treeLink = find(linkNumber);
        if (treeLink != null) {
            treeLink.backlog.send(message);
        }
    }

    void send(int linkNumber, StateMessage message) {
        TreeLink treeLink = find(linkNumber);
        if (treeLink != null) {
            treeLink.backlog.send(message);
        }
    }

    @Override
    public void treeChanged(TreeEvent event) {
        node.changed(event);
    }

    @Override
    public void nameTaken(String reason) {
        throw new IllegalStateException(reason); // no two simulated nodes have the same name
    }

    // ---- transfers and streams

    @Override
    public void execute(CoordinatorEffect.HostEffect effect) {
        node.application.beforeEffect(effect);
        node.transfers().execute(effect);
    }

    @Override
    public void openBulkLink(TransferId id, NodeId peer, String dataAddress) {
        node.transfers().openBulkLink(id, peer);
    }

    @Override
    public void closePublishers() {
        shell.after(0, node.application::closePublishers);
    }

    @Override
    public void publishersTimedOut() {
        shell.after(0, node.application::failPublishers);
    }

    @Override
    public void resultsTimedOut(List<TransferId> transfers) {
        // Ignored; tests inspect the results on the nodes that sent the files.
    }
}
