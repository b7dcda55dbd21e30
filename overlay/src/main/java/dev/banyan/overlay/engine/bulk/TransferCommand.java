package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.net.actor.Releasable;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A message to a {@link TransferActor}. The records here come from the group; {@link TransferEvent} has those from the
 * transfer's own links, disk tasks and timers.
 */
public sealed interface TransferCommand
        permits TransferCommand.SetPlannedParents,
                TransferCommand.SetCrossSiteLimit,
                TransferCommand.GrantSlot,
                TransferCommand.CloseLinks,
                TransferCommand.Sample,
                TransferEvent {
    /** Sets this node's planned parent in each stripe. An element is empty if the plan names no parent. */
    record SetPlannedParents(List<Optional<NodeId>> parents) implements TransferCommand {}

    /** Sets the limit on the traffic with other sites; 0 for no limit. */
    record SetCrossSiteLimit(long bitsPerSecond) implements TransferCommand {}

    /** Grants a slot, in response to {@link TransferEffect.SlotWanted}. */
    record GrantSlot(boolean inbound, SiteSlot slot) implements TransferCommand {}

    /** Closes the links to a peer. */
    record CloseLinks(NodeId peer, String reason) implements TransferCommand {}

    /** Measures the rates and bottlenecks for a second. The result is {@link TransferSample#NONE} if the run ends first. */
    record Sample(LinkService service, CompletableFuture<TransferSample> result)
            implements TransferCommand, Releasable {
        @Override
        public void release() {
            result.complete(TransferSample.NONE);
        }
    }
}
