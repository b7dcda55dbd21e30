package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.util.concurrent.CompletionStage;

/** The callbacks through which {@link GroupTransfers} runs the transfers of shared downloads. On the group's event loop. */
public interface FetchHandler {
    /** Called when the coordinator has chosen this node to supply content, from the origin or from its cache. */
    void onChosenAsSource(CoordinatorEffect.FetchOrigin grant);

    /** Searches the cache for content that a member wants, and all storage if that member's client is authorized. */
    void lookUp(String key, boolean isAuthorized);

    /**
     * Registers a transfer that starts on this node; {@link #createActor} follows.
     *
     * @param closed completes, on any thread, when the transfer has released its files
     * @return where the transfer reports its verified content
     */
    ContentSink started(TransferHeader header, CompletionStage<Void> closed);

    TransferActor createActor(TransferActor.Wiring actorWiring, TransferCore transfer);

    /** Called when the coordinator refuses any transfer from this node, even one that is not a download. */
    void refused(TransferId id, String reason);

    void stateChanged(TransferHeader header, MemberState state);

    /** The coordinator has ended a transfer; its actor may still be writing. */
    void ended(TransferHeader header, CoordinatorEffect.End end);

    void close(String reason);
}
