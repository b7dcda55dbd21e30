package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.TransferRunner;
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

    /** Looks for content that another member is about to download: in the cache or, if its client is authorized, in all local storage. */
    void lookUp(String key, boolean isAuthorized);

    /**
     * Registers a transfer that starts on this node; {@link #createRunner} follows.
     *
     * @param closed completes, on any thread, when the transfer has released its files
     * @return where the transfer reports its verified content
     */
    ContentSink started(TransferHeader header, CompletionStage<Void> closed);

    TransferRunner createRunner(TransferRunner.Wiring runner, TransferCore transfer);

    /** The coordinator has refused a transfer of this node, which may or may not carry downloaded content. */
    void refused(TransferId id, String reason);

    void stateChanged(TransferHeader header, MemberState state);

    /** The coordinator has ended a transfer; its runner may still be writing. */
    void ended(TransferHeader header, CoordinatorEffect.End end);

    void close(String reason);
}
