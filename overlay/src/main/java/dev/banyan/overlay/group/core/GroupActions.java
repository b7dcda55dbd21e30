package dev.banyan.overlay.group.core;

import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link GroupCore} asks of its host. The host carries out each call in order, and calls the core only after the call that led
 * here has returned. Tree links have numbers, which the core gives and never gives twice.
 */
public interface GroupActions {
    /** Sends over the control channel: at most once, in order per pair of nodes. */
    void mail(NodeId to, TreeMessage message);

    /** Tells the tree builder what it may learn from. */
    void tellBuilder(Input input);

    /**
     * Dials a tree link; answered by {@link GroupCore#linkOpened} or {@link GroupCore#linkClosed}.
     *
     * @param dataAddress where the peer accepts links, {@code host:port}, by the word of a peer
     * @param request asks the peer for a slot, if there is no reservation
     */
    void dial(int link, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request);

    /** Welcomes the link that the peer has offered last; {@link GroupCore#linkOpened} follows. */
    void accept(int link, NodeId peer);

    /** Refuses the link that the peer has offered last. */
    void refuse(NodeId peer, String reason);

    /** Sends over a tree link, or as soon as that is open: reliable and in order while it lives. */
    void send(int link, TreeMessage message);

    /** Sends over a tree link as {@link #send(int, TreeMessage)} does. */
    void send(int link, TransferMessage message);

    /** Closes a tree link after what was sent on it, or gives up dialling it; nothing more is told of it. */
    void close(int link, String reason);

    /** The tree changed at this node. */
    void changed(TreeEvent event);

    /** The node leaves: closes its publishers. {@link GroupCore#publishersClosed} follows when their last words are in the logs. */
    void closePublishers();

    /** The time for that is over: some members may lack what publishers of this node said. Publishers that still wait fail. */
    void publishersUnheard();

    /** This node leaves though the sources of these transfers may not know how they ended here: the time for that is over. */
    void resultsUnheard(List<TransferId> transfers);
}
