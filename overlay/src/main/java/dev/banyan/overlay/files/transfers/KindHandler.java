package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.receive.ReceiveCompletion;
import dev.banyan.overlay.files.signing.SourcePolicy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The steps of one transfer on this node that depend on its {@link TransferKind}. On the group's event loop only. */
interface KindHandler {
    /**
     * The inputs for creating a {@link TransferActor}.
     *
     * @param content the whole file, if it arrived in the announcement
     * @param receptionEnded completes with empty when this node has the file, or else with the reason for the failure
     * @param verification empty unless this node requires a signature
     */
    record Start(
            TransferActor.Wiring wiring,
            TransferCore core,
            Optional<InlineContent> content,
            ReceiveCompletion completion,
            CompletableFuture<Optional<String>> receptionEnded,
            Optional<SourcePolicy.Verification> verification) {}

    /** Creates the actor of a transfer whose content this node does not have yet. */
    TransferActor createActor(Start start);

    /** Whether a signed record, such as a deployment's, authorises the content, so the source need not sign it. */
    default boolean isAuthorisedByRecord() {
        return false;
    }

    /** Adds the transfer to the history that operators see. */
    void addToHistory(boolean isSource);

    /** Opens the sink from which clients read the content while it arrives. {@code closed} completes when the actor has closed. */
    default ContentSink openSink(CompletableFuture<Void> closed) {
        return ContentSink.NONE;
    }

    default void stateChanged(MemberState state) {}

    /** Called when the transfer ends. Returns whether the caller must keep the partial copy. */
    default boolean ended(CoordinatorEffect.End end) {
        return end.mayReturn();
    }
}
