package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;

/** The transfer effects of a {@link GroupCore}. The ordering rules of {@link GroupActions} apply. */
public interface TransferActions {
    /** Starts a transfer on this node, with the core that {@link GroupCore#newTransfer} creates. */
    void start(CoordinatorEffect.Start effect);

    /** Reports that an announcement or a send exceeded a limit or was invalid. */
    void refused(CoordinatorEffect.Refused effect);

    /**
     * Dials a bulk link, and later reports to the coordinator that it opened or closed.
     *
     * @param dataAddress {@code host:port} as a peer reported it; not validated
     */
    void openBulkLink(TransferId id, NodeId peer, String dataAddress);

    /** Closes the transfer's bulk links to a peer, including those that are still being dialled. */
    void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect);

    /** Runs a planning job off the event loop, since it can take seconds, and then calls {@link TransferCoordinator#planMade}. */
    void makePlan(CoordinatorEffect.MakePlan effect);

    /** Assigns the parent of each stripe of a transfer. */
    void planned(CoordinatorEffect.Planned effect);

    /** Changes the rate limit of a transfer. */
    void limited(CoordinatorEffect.Limited effect);

    /** Changes the cross-site limit of a transfer. */
    void crossSiteLimited(CoordinatorEffect.CrossSiteLimited effect);

    /** Passes a share of the cross-site limit to a transfer. */
    void slotGranted(CoordinatorEffect.SlotGranted effect);

    /** Passes on the source's signature of a transfer. */
    void signed(CoordinatorEffect.Signed effect);

    /** Ends a transfer on this node. */
    void end(CoordinatorEffect.End effect);

    /** Reports, on the source, that {@link GroupCore#outcome} has changed. */
    void resultsChanged(CoordinatorEffect.ResultsChanged effect);

    /** Supplies content, from the origin or the cache, to the members that request it. */
    void fetchOrigin(CoordinatorEffect.FetchOrigin effect);

    /** Checks whether the cache contains content that another member is about to download. */
    void lookInStore(CoordinatorEffect.LookInStore effect);
}
