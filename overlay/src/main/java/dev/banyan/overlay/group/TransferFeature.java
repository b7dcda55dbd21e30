package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.group.core.TransferActions;
import dev.banyan.overlay.net.link.OfferedLink;

/** The interface through which a group passes effects and link events to its file transfers. Called on the group's event loop. */
public interface TransferFeature {
    /** Returns the executor of the transfer coordinator's effects, and starts the feature if necessary. */
    TransferActions actions();

    /** Accepts or refuses a bulk link that a peer has dialled. */
    void offered(OfferedLink offered, String transferId);

    /** Adds this node's trace context to an announcement of a traced transfer; returns other messages unchanged. */
    TransferMessage withTraceContext(TransferMessage message);

    /** Called when a tree neighbour has announced a transfer, before the group's state machine is told. */
    void transferAnnounced(TransferHeader header);

    /** Sets whether at least one connected tree neighbour has finished announcing its current transfers. */
    void setOffersKnown(boolean known);

    /**
     * Ends all transfers, because the session is over.
     *
     * @param peerReason sent to neighbours
     * @param localReason reported to the application
     * @param keepPartial whether partial copies stay on disk to be resumed
     * @param done called when all transfers have released their resources
     */
    void close(String peerReason, String localReason, boolean keepPartial, Runnable done);
}
