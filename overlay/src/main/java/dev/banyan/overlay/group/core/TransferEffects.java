package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.group.core.TreeLinks.TreeLink;
import dev.banyan.tree.protocol.LinkRole;
import java.util.Optional;

/** Dispatches the effects of the transfer coordinator, most of them to the host. */
final class TransferEffects implements CoordinatorEffect.Visitor {
    private final GroupCore group;
    private final TreeLinks links;
    private final GroupActions actions;
    private final TransferActions transfers;

    TransferEffects(GroupCore group, TreeLinks links, GroupActions actions, TransferActions transfers) {
        this.group = group;
        this.links = links;
        this.actions = actions;
        this.transfers = transfers;
    }

    @Override
    public void sendMessage(CoordinatorEffect.SendMessage effect) {
        TreeLink link = links.to(effect.peer());
        if (link != null && link.isWritable()) {
            actions.send(link.number, effect.message());
        }
    }

    @Override
    public void start(CoordinatorEffect.Start effect) {
        transfers.start(effect);
    }

    @Override
    public void refused(CoordinatorEffect.Refused effect) {
        transfers.refused(effect);
    }

    /** Without an address the peer is the parent in the tree, unless that has changed since. */
    @Override
    public void openBulkLink(CoordinatorEffect.OpenBulkLink effect) {
        TreeLink link = links.to(effect.peer());
        Optional<String> address = effect.dataAddress()
                .or(() -> Optional.ofNullable(link)
                        .filter(l -> l.role == LinkRole.PARENT)
                        .map(l -> l.dataAddress));
        if (address.isPresent()) {
            transfers.openBulkLink(effect.id(), effect.peer(), address.get());
        } else {
            group.bulkLinkFailed(effect.id(), effect.peer());
        }
    }

    @Override
    public void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect) {
        transfers.closeBulkLinks(effect);
    }

    @Override
    public void makePlan(CoordinatorEffect.MakePlan effect) {
        transfers.makePlan(effect);
    }

    @Override
    public void planned(CoordinatorEffect.Planned effect) {
        transfers.planned(effect);
    }

    @Override
    public void limited(CoordinatorEffect.Limited effect) {
        transfers.limited(effect);
    }

    @Override
    public void crossSiteLimited(CoordinatorEffect.CrossSiteLimited effect) {
        transfers.crossSiteLimited(effect);
    }

    @Override
    public void slotGranted(CoordinatorEffect.SlotGranted effect) {
        transfers.slotGranted(effect);
    }

    @Override
    public void signed(CoordinatorEffect.Signed effect) {
        transfers.signed(effect);
    }

    @Override
    public void end(CoordinatorEffect.End effect) {
        transfers.end(effect);
    }

    @Override
    public void resultsChanged(CoordinatorEffect.ResultsChanged effect) {
        transfers.resultsChanged(effect);
    }

    @Override
    public void fetchOrigin(CoordinatorEffect.FetchOrigin effect) {
        transfers.fetchOrigin(effect);
    }

    @Override
    public void lookInStore(CoordinatorEffect.LookInStore effect) {
        transfers.lookInStore(effect);
    }

    @Override
    public void mayLeave(CoordinatorEffect.MayLeave effect) {
        group.transfersLeft(effect.unanswered());
    }
}
