package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;

/**
 * Executes the effects of the transfer coordinator, under the ordering rules of {@link GroupActions}. The three effects with
 * default methods concern the tree, so {@link GroupCore} executes them and never passes them on.
 */
public interface TransferActions extends CoordinatorEffect.Visitor {
    /**
     * Dials a bulk link, and later reports to the coordinator that it opened or closed.
     *
     * @param dataAddress {@code host:port} as a peer reported it; not validated
     */
    void openBulkLink(TransferId id, NodeId peer, String dataAddress);

    @Override
    default void openBulkLink(CoordinatorEffect.OpenBulkLink effect) {
        throw new IllegalStateException("the core resolves the address");
    }

    @Override
    default void sendMessage(CoordinatorEffect.SendMessage effect) {
        throw new IllegalStateException("the core sends on tree links");
    }

    @Override
    default void readyToLeave(CoordinatorEffect.ReadyToLeave effect) {
        throw new IllegalStateException("the core leaves the tree");
    }
}
