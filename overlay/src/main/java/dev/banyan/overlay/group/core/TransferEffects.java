package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.group.core.TreeLinks.TreeLink;
import dev.banyan.tree.protocol.LinkRole;
import java.util.Optional;
import java.util.function.Supplier;

/** Executes the transfer coordinator's effects that concern the tree. {@link TransferActions} gets the others. */
record TransferEffects(GroupCore group, TreeLinks links, GroupActions actions, Supplier<TransferActions> transfers) {
    void execute(CoordinatorEffect effect) {
        switch (effect) {
            case CoordinatorEffect.SendMessage send -> {
                TreeLink link = links.linkTo(send.peer());
                if (link != null && link.isWritable()) {
                    actions.send(link.number, send.message());
                }
            }
            case CoordinatorEffect.OpenBulkLink open -> openBulkLink(open);
            case CoordinatorEffect.ReadyToLeave leave -> group.transfersLeft(leave.unanswered());
            case CoordinatorEffect.HostEffect forHost -> transfers.get().execute(forHost);
        }
    }

    /** An effect without an address refers to the tree parent. The dial fails if that peer is no longer the parent. */
    private void openBulkLink(CoordinatorEffect.OpenBulkLink effect) {
        effect.dataAddress()
                .or(() -> Optional.ofNullable(links.linkTo(effect.peer()))
                        .filter(link -> link.peerRole == LinkRole.PARENT)
                        .map(link -> link.dataAddress))
                .ifPresentOrElse(
                        address -> transfers.get().openBulkLink(effect.id(), effect.peer(), address),
                        () -> group.bulkLinkFailed(effect.id(), effect.peer()));
    }
}
