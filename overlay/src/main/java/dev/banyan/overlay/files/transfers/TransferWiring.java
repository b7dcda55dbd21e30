package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.signing.SourcePolicy;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The services and settings that all transfers of one group session share. Any thread.
 *
 * @param numbers the counter that numbers the node's transfers
 * @param sources signs outgoing transfers, and verifies incoming ones
 * @param members returns the members that this node knows
 */
public record TransferWiring(
        GroupContext group,
        TransferFactory factory,
        SendSettings settings,
        AtomicLong numbers,
        TransferHistory history,
        SourcePolicy sources,
        Supplier<List<NodeId>> members) {

    public NodeId self() {
        return group.host().self();
    }

    /** Monotonic time. */
    public long nowNanos() {
        return group.host().nanoClock().getAsLong();
    }

    public TransferId nextId() {
        return new TransferId(self().name(), self().incarnation(), numbers.incrementAndGet());
    }

    /**
     * Returns the header of a new transfer in which this node sends downloaded content, or a patch, to the group.
     *
     * @param concurrentCount the number of such transfers that run at once, at least 1. The chunk size is chosen for
     *     their combined size, so a higher count allows larger chunks
     */
    public TransferHeader downloadHeader(
            String name, long bytes, int concurrentCount, RecipientSet recipients, OriginFetch fetch) {
        int stripes = settings.stripesForSelected(bytes, settings.stripes());
        int chunkBytes =
                TransferHeader.chunkBytesFor(bytes, settings.preferredChunkBytes(bytes * concurrentCount, stripes));
        return new TransferHeader(
                nextId(),
                self(),
                name,
                bytes,
                FileMetadata.UNKNOWN,
                chunkBytes,
                stripes,
                recipients,
                new TransferKind.Fetched(fetch));
    }

    /** Passes a call to the transfer coordinator. On the group's event loop. */
    public void tellCoordinator(TransferCoordinator.Call call) {
        group.tellCore((core, now) -> core.transfer(now, call));
    }

    /** Like {@link #tellCoordinator}, from any thread. */
    public void tellCoordinatorLater(TransferCoordinator.Call call) {
        group.runOnLoop(() -> tellCoordinator(call));
    }

    /** Passes an application's command to the transfer coordinator; see {@link GroupContext#enqueue}. */
    public void enqueue(TransferCoordinator.Call call) {
        group.enqueue(() -> tellCoordinator(call));
    }
}
