package dev.banyan.overlay.group.core;

import dev.banyan.overlay.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.state.core.StateActions;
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
public interface GroupActions extends StateActions {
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

    /** This node takes part in a transfer from now on: makes {@link GroupCore#newTransfer} and runs it. */
    void start(CoordinatorEffect.Start effect);

    /** A transfer is refused: an announcement or a request beyond a bound or against the rules. */
    void refused(CoordinatorEffect.Refused effect);

    /**
     * Dials a bulk link; answered by BulkLinkOpened or BulkLinkClosed.
     *
     * @param dataAddress where the peer accepts links, {@code host:port}, by the word of a peer
     */
    void openBulkLink(TransferId id, NodeId peer, String dataAddress);

    /** Closes the bulk links of the transfer to the peer, open or being dialled. */
    void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect);

    /** Runs the job beside the event loop, since it may take seconds; {@link TransferCoordinator#planMade} is the answer. */
    void makePlan(CoordinatorEffect.MakePlan effect);

    /** Tells the transfer who is to push each stripe to this node. */
    void planned(CoordinatorEffect.Planned effect);

    /** Bounds what this node sends of the transfer from now on. */
    void limited(CoordinatorEffect.Limited effect);

    /** Ends the transfer at this node. */
    void end(CoordinatorEffect.End effect);

    /** At the source: {@link GroupCore#outcome} of the transfer has changed. */
    void resultsChanged(CoordinatorEffect.ResultsChanged effect);

    /** Fetches content from outside the group, and sends it to those members that ask for it. */
    void fetchOrigin(CoordinatorEffect.FetchOrigin effect);

    /** Looks whether this node keeps content that another member begins to fetch. */
    void lookInStore(CoordinatorEffect.LookInStore effect);

    /** The node leaves: closes its publishers. {@link GroupCore#publishersClosed} follows when their last words are in the logs. */
    void closePublishers();

    /** The time for that is over: some members may lack what publishers of this node said. Publishers that still wait fail. */
    void publishersUnheard();

    /** This node leaves though the sources of these transfers may not know how they ended here: the time for that is over. */
    void resultsUnheard(List<TransferId> transfers);
}
