package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;
import java.util.Optional;

/**
 * The tree and link effects of a {@link GroupCore}. The host executes them in order, and calls the core again only after the current call
 * has returned. The core numbers the tree links and never reuses a number.
 */
public interface GroupActions {
    /** Sends a control message without using a tree link: at most once, and in order per pair of nodes. */
    void sendMail(NodeId to, TreeMessage message);

    /** Passes a measurement or an event to the tree builder. */
    void tellBuilder(Input input);

    /**
     * Dials a tree link; {@link GroupCore#linkOpened} or {@link GroupCore#linkClosed} follows.
     *
     * @param dataAddress {@code host:port} as a peer reported it; not validated
     * @param request asks the peer for a child slot if none is reserved; {@code reservation} is then 0
     */
    void dial(int link, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request);

    /** Accepts the peer's latest link offer; {@link GroupCore#linkOpened} follows. */
    void accept(int link, NodeId peer);

    /** Refuses the peer's latest link offer. */
    void refuse(NodeId peer, String reason);

    /** Sends over a tree link, as soon as it is open. Delivery is reliable and ordered while the link lasts. */
    void send(int link, TreeMessage message);

    /** Sends over a tree link through its {@link TreeBacklog}, which may delay messages, and reorder or drop plans. */
    void send(int link, TransferMessage message);

    /** Replaces a tree link's frequent pings with keep-alives at this interval, once it is open; 0 undoes this. */
    void setKeepAliveInterval(int link, long keepAliveNanos);

    /** Closes a tree link after its pending messages, or cancels the dial. The core receives no further event for it. */
    void close(int link, String reason);

    /** Reports a change of the tree on this node. */
    void treeChanged(TreeEvent event);

    /** Reports that an older live member has this node's name, so this node must stop. Called at most once. */
    void nameTaken(String reason);

    /** Closes the publishers of a leaving node. {@link GroupCore#publishersClosed} follows when their last messages are in the logs. */
    void closePublishers();

    /** The leave timeout has expired before all members acknowledged the published messages. Publishers that are still waiting fail. */
    void publishersTimedOut();

    /** The leave timeout has expired before the sources of these transfers acknowledged this node's results. */
    void resultsTimedOut(List<TransferId> transfers);
}
