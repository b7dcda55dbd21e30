package dev.banyan.overlay.group.core;

import dev.banyan.overlay.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.group.core.TreeLinks.TreeLink;
import dev.banyan.tree.protocol.LinkRole;
import java.util.Optional;

/** Carries out what the directory of transfers asks for: most of it is for the host. */
final class TransferEffects implements CoordinatorEffect.Visitor {
    private final GroupCore group;
    private final TreeLinks links;
    private final GroupActions actions;

    TransferEffects(GroupCore group, TreeLinks links, GroupActions actions) {
        this.group = group;
        this.links = links;
        this.actions = actions;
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
        actions.start(effect);
    }

    @Override
    public void refused(CoordinatorEffect.Refused effect) {
        actions.refused(effect);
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
            actions.openBulkLink(effect.id(), effect.peer(), address.get());
        } else {
            group.bulkLinkFailed(effect.id(), effect.peer());
        }
    }

    @Override
    public void closeBulkLinks(CoordinatorEffect.CloseBulkLinks effect) {
        actions.closeBulkLinks(effect);
    }

    @Override
    public void makePlan(CoordinatorEffect.MakePlan effect) {
        actions.makePlan(effect);
    }

    @Override
    public void planned(CoordinatorEffect.Planned effect) {
        actions.planned(effect);
    }

    @Override
    public void limited(CoordinatorEffect.Limited effect) {
        actions.limited(effect);
    }

    @Override
    public void end(CoordinatorEffect.End effect) {
        actions.end(effect);
    }

    @Override
    public void resultsChanged(CoordinatorEffect.ResultsChanged effect) {
        actions.resultsChanged(effect);
    }

    @Override
    public void fetchOrigin(CoordinatorEffect.FetchOrigin effect) {
        actions.fetchOrigin(effect);
    }

    @Override
    public void lookInStore(CoordinatorEffect.LookInStore effect) {
        actions.lookInStore(effect);
    }

    @Override
    public void mayLeave(CoordinatorEffect.MayLeave effect) {
        group.transfersLeft(effect.unanswered());
    }
}
