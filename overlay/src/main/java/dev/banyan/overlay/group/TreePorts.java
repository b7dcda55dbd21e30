package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.live.LiveShell;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.route.Router;
import dev.banyan.tree.actor.UnknownKindException;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Dials, accepts and closes a group's tree links, by the numbers that {@code GroupCore} assigns. On the group's event loop only. */
final class TreePorts implements Router.Tree {
    private final StreamingActor<?> actor;
    private final GroupSession<?> group;
    private final TreeFrames frames;
    private final Router router;
    private final Map<Integer, TreePort> ports = new HashMap<>();
    private final WideFrames relayFilter = new WideFrames();
    private final Map<NodeId, OfferedLink> offeredLinks = new HashMap<>();
    private final TransferFeature transfers;

    /** Links over which the neighbour has announced all transfers that are on offer. */
    private final Set<Integer> caughtUpLinks = new HashSet<>();

    /** The batch in the actor's mailbox that further frames join; null if there is none. */
    private GroupMessage.@Nullable FramesReceived openBatch;

    private boolean isProcessingBatch;

    TreePorts(StreamingActor<?> actor, GroupSession<?> group) {
        int frameBytesMax = group.host().settings().controlBytesMax();
        this.actor = actor;
        this.group = group;
        this.transfers = group.features().transfers();
        this.frames = new TreeFrames(group.name(), frameBytesMax);
        this.router = new Router(
                group.host().self(), frameBytesMax, this, group.features().packets());
    }

    GroupSession<?> group() {
        return group;
    }

    StreamingActor<?> actor() {
        return actor;
    }

    TreeFrames frames() {
        return frames;
    }

    Router router() {
        return router;
    }

    LiveShell live() {
        return group.live();
    }

    @Override
    public Optional<NodeId> parent() {
        return group.core().attachment().parent();
    }

    @Override
    public Optional<NodeId> childTowards(NodeId member) {
        return group.core().attachment().childTowards(member);
    }

    @Override
    public Optional<NodeId> member(String name) {
        return group.core().member(name);
    }

    void onOffered(GroupMessage.LinkOffered message) {
        if (group.isOver()) {
            message.release();
            return;
        }
        OfferedLink offered = message.offer();
        LinkKind.Tree kind = message.kind();
        NodeId peer = offered.hello().from();
        OfferedLink older = offeredLinks.put(peer, offered);
        if (older != null) {
            older.refuse(LinkReason.OTHER, "superseded by a newer link");
        }
        Optional<TreeMessage> request = decodeRequest(kind.request());
        group.tellCore((core, now) -> core.linkOffered(now, peer, kind.reservation(), request));
    }

    /**
     * Decodes the request for a child slot that came with a link; empty if there is none or it is unreadable. In the
     * latter case, the link is refused, and the peer asks again by mail.
     */
    private Optional<TreeMessage> decodeRequest(String request) {
        if (request.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(frames.decodeTreeMessage(Base64.getDecoder().decode(request)));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    void dial(int linkNumber, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request) {
        InetSocketAddress address;
        try {
            address = DataAddress.parse(dataAddress);
        } catch (IllegalArgumentException e) {
            String cause = to + " advertises an invalid data address: " + e.getMessage();
            group.tellCore((core, now) -> core.linkClosed(now, linkNumber, cause, false));
            return;
        }
        TreePort port = new TreePort(this, linkNumber);
        ports.put(linkNumber, port);
        String encodedRequest = request.flatMap(frames::encode)
                .map(frame -> Base64.getEncoder().encodeToString(frame.payload()))
                .filter(text -> text.length() <= LinkKind.Tree.MAX_REQUEST_CHARS)
                .orElse("");
        group.host().links().dial(address, to, group.name(), new LinkKind.Tree(reservation, encodedRequest), port);
    }

    void accept(int linkNumber, NodeId peer) {
        OfferedLink offer = offeredLinks.remove(peer);
        if (offer == null) {
            group.tellCore((core, now) -> core.linkClosed(now, linkNumber, peer + " has withdrawn its link", false));
            return;
        }
        TreePort port = new TreePort(this, linkNumber);
        ports.put(linkNumber, port);
        offer.accept(port);
    }

    void refuse(NodeId peer, String reason) {
        OfferedLink offer = offeredLinks.remove(peer);
        if (offer != null) {
            offer.refuse(LinkReason.NO_RESERVATION, reason);
        }
    }

    /** Does nothing if the link has closed. */
    void withPort(int linkNumber, Consumer<TreePort> action) {
        TreePort port = ports.get(linkNumber);
        if (port != null) {
            action.accept(port);
        }
    }

    void close(int linkNumber, String reason) {
        TreePort port = ports.remove(linkNumber);
        if (port != null) {
            notifyLinkClosed(linkNumber);
            port.close(reason);
        }
    }

    /** Closes all links and refuses the offered ones. The core receives no events for this. */
    void closeAll(String reason) {
        List.copyOf(ports.keySet()).forEach(linkNumber -> close(linkNumber, reason));
        refuseOfferedLinks(reason);
    }

    /** Like {@link #closeAll}, but neighbours see a crash of this incarnation and do not wait for it to reconnect. */
    void abortAll(String reason) {
        ports.values().forEach(TreePort::abort);
        ports.keySet().forEach(this::notifyLinkClosed);
        ports.clear();
        refuseOfferedLinks(reason);
    }

    private void notifyLinkClosed(int linkNumber) {
        live().linkClosed(linkNumber);
        router.linkClosed(linkNumber);
        if (caughtUpLinks.remove(linkNumber)) {
            transfers.setOffersKnown(!caughtUpLinks.isEmpty());
        }
    }

    private void refuseOfferedLinks(String reason) {
        List.copyOf(offeredLinks.keySet()).forEach(peer -> refuse(peer, reason));
    }

    // ---- called by TreePort

    /** Sends a frame to the actor, in one message with the other frames of this turn of the loop. */
    void collect(GroupMessage.FramesReceived.Arrival arrival) {
        if (openBatch != null) {
            openBatch.frames().add(arrival);
            return;
        }
        GroupMessage.FramesReceived batch = new GroupMessage.FramesReceived(this, new ArrayDeque<>());
        batch.frames().add(arrival);
        openBatch = batch;
        actor.tell(batch);
    }

    /** Makes later frames start a new batch, so that they do not overtake a message that is sent now. */
    void endBatch() {
        openBatch = null;
    }

    /** Processes a batch. The streams then decide once what to forward and to deliver. */
    void onFrames(GroupMessage.FramesReceived batch) {
        endBatch();
        isProcessingBatch = true;
        try {
            while (!batch.frames().isEmpty() && !group.isOver()) {
                GroupMessage.FramesReceived.Arrival next = batch.frames().remove();
                next.port().onFrame(next.link(), next.frame());
            }
        } finally {
            isProcessingBatch = false;
            batch.release();
        }
        if (!group.isOver()) {
            live().processReceived();
        }
    }

    boolean isProcessingBatch() {
        return isProcessingBatch;
    }

    void opened(int linkNumber, Link link) {
        live().linkOpened(linkNumber, link);
        group.tellCore((core, now) -> core.linkOpened(now, linkNumber));
    }

    void closed(int linkNumber, LinkEnd end) {
        if (ports.remove(linkNumber) != null) {
            notifyLinkClosed(linkNumber);
            group.tellCore((core, now) -> core.linkClosed(now, linkNumber, end.cause(), end.processGone()));
        }
    }

    /**
     * Processes the payload of a frame. Broadcast and root-bound ("wide") frames are relayed without being decoded.
     *
     * @return false if this version of Banyan does not understand the message, even if it has relayed it
     * @throws IOException if the message is malformed
     */
    boolean received(int linkNumber, int type, byte[] bytes) throws IOException {
        try {
            switch (type) {
                case TreeFrames.TREE_MESSAGE -> {
                    TreeMessage message = frames.decodeTreeMessage(bytes);
                    group.tellCore((core, now) -> core.received(now, linkNumber, message));
                    return true;
                }
                case TreeFrames.TRANSFER_MESSAGE -> {
                    TransferMessage message = frames.decodeTransferMessage(bytes);
                    if (message instanceof TransferMessage.Announce announce) {
                        transfers.transferAnnounced(announce.header());
                    }
                    group.tellCore((core, now) -> core.received(now, linkNumber, message));
                    return true;
                }
                case TreeFrames.PACKET -> {
                    return router.received(linkNumber, bytes);
                }
                case TreeFrames.STATE_MESSAGE -> {
                    StateMessage message = frames.decodeStateMessage(bytes);
                    // On a new link, a neighbour announces its transfers before it sends its first state message.
                    if (ports.containsKey(linkNumber)) {
                        caughtUpLinks.add(linkNumber);
                        transfers.setOffersKnown(true);
                    }
                    group.tellCore((core, now) -> core.received(now, linkNumber, message));
                    return true;
                }
                default -> {}
            }
        } catch (UnknownKindException e) {
            return false;
        }
        if (WideFrames.isWide(type) && relayFilter.shouldRelay(bytes)) {
            relay(linkNumber, new TreeFrames.Encoded(type, bytes));
        }
        return false;
    }

    private void relay(int from, TreeFrames.Encoded frame) {
        Optional<NodeId> parent = parent();
        ports.forEach((linkNumber, port) -> {
            if (linkNumber != from
                    && (frame.type() == WideFrames.FOR_ALL
                            || parent.filter(port::isConnectedTo).isPresent())) {
                port.relay(frame);
            }
        });
    }
}
