package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;

/** Executes the effects of the transfer coordinator, under the ordering rules of {@link GroupActions}. */
public interface TransferActions {
    /** Executes an effect that does not concern the tree. {@link GroupCore} executes the others. */
    void execute(CoordinatorEffect.HostEffect effect);

    /**
     * Dials a bulk link, and later reports to the coordinator that it opened or closed.
     *
     * @param dataAddress {@code host:port} as a peer reported it; not validated
     */
    void openBulkLink(TransferId id, NodeId peer, String dataAddress);
}
