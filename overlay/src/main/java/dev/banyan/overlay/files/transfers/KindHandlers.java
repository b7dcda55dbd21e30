package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.TransferActors;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.Releases;
import dev.banyan.overlay.files.release.VersionSupply;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.tree.protocol.NodeId;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Selects the {@link KindHandler} for one transfer, and implements the handlers of all kinds. */
record KindHandlers(
        TransferHeader header,
        TransferWiring wiring,
        ReceiveStorage storage,
        Releases releases,
        Supplier<? extends FetchHandler> fetches,
        PatchHandler patches) {
    KindHandler select() {
        return header.allowsOnlyRelaying(wiring.self())
                ? new RelayHandler(header.id(), wiring.settings().spool(), wiring.history())
                : handlerOfKind();
    }

    /**
     * Whether this node, in any incarnation, is the source. Always false for a download, because its source might need
     * to receive the content again.
     */
    static boolean isOwnSend(TransferHeader header, NodeId self) {
        return !header.isOpen() && header.source().name().equals(self.name());
    }

    /** For a node that a plan uses only as a relay. It stores nothing under a name, runs no hook, and does not list the transfer. */
    private record RelayHandler(TransferId id, SpoolSettings spool, TransferHistory history) implements KindHandler {
        @Override
        public TransferActor createActor(Start start) {
            return start.core().header().bytesMin() > spool.bytesMax()
                    ? TransferActors.relayFromMemory(start.wiring(), start.core(), "it exceeds banyan.bulk.spool.limit")
                    : TransferActors.relayViaTemporaryFile(
                            start.wiring(), start.core(), spool.directory().orElseGet(Scratch::directory));
        }

        @Override
        public void addToHistory(boolean isSource) {
            history.relayStarted(id);
        }
    }

    private KindHandler handlerOfKind() {
        return switch (header.kind()) {
            case TransferKind.File _ -> new FileHandler();
            case TransferKind.Piped _ -> new FileHandler();
            case TransferKind.Fetched _ ->
                PatchHandler.carriesPatch(header) ? new PatchTransferHandler() : new DownloadHandler();
            case TransferKind.Release _ -> new ReceiveDirectoryHandler();
            case TransferKind.Supply _ -> new SupplyHandler();
            case TransferKind.Rollback _ -> new RollbackHandler();
            case TransferKind.DryRun dryRun -> new DryRunHandler(dryRun);
        };
    }

    /** Stores the content in the receive directory, or only relays it if there is none. */
    private class ReceiveDirectoryHandler implements KindHandler {
        private final boolean isOwn = isOwnSend(header, wiring.self());

        /** The receive directory. Empty if there is none, or if this node sent the transfer, in any incarnation. */
        final Optional<Path> directory = isOwn ? Optional.empty() : storage.directory();

        @Override
        public final TransferActor createActor(Start start) {
            Optional<String> refusal = directory.flatMap(_ -> refusal());
            if (refusal.isPresent()) {
                return TransferActors.relayFromMemory(start.wiring(), start.core(), refusal.get());
            }
            String reason = isOwn ? "this node sent it before its restart" : ReceiveStorage.NO_DIRECTORY;
            return directory
                    .map(path -> receive(start, path))
                    .orElseGet(() -> TransferActors.relayFromMemory(start.wiring(), start.core(), reason));
        }

        Optional<String> refusal() {
            return storage.refusal(targetName()).or(() -> wiring.sources().refusal(header));
        }

        String targetName() {
            return header.fileName();
        }

        TransferActor receive(Start start, Path path) {
            return receiveAfter(CompletableFuture.completedFuture(null), start, path);
        }

        final TransferActor receiveAfter(CompletableFuture<Void> ready, Start start, Path path) {
            return TransferActors.receive(
                    start.wiring(),
                    start.core(),
                    path,
                    start.content(),
                    CompletableFuture.allOf(wiring.factory().predecessorsClosed(header), ready));
        }

        /** Omits this node's sends from before a restart: it only relays those, so they would be listed as failed even if delivered. */
        @Override
        public void addToHistory(boolean isSource) {
            if (isSource || !isOwn) {
                wiring.history().started(header, isSource, directoryForHistory());
            }
        }

        Optional<Path> directoryForHistory() {
            return directory;
        }
    }

    /** Commits the file at most once, and only if no later send of its name has been announced. */
    private final class FileHandler extends ReceiveDirectoryHandler {
        @Override
        TransferActor receive(Start start, Path path) {
            start.completion()
                    .setFileDelivery(storage.files().announced(wiring.group().name(), path, header));
            return super.receive(start, path);
        }
    }

    /** Accepts only a version that this member has requested. */
    private final class SupplyHandler extends ReceiveDirectoryHandler {
        private final Optional<VersionSupply.Arrival> arrival =
                directory.flatMap(_ -> releases.supply().accept(header));

        @Override
        public boolean isAuthorisedByRecord() {
            return arrival.flatMap(VersionSupply.Arrival::contentId).isPresent();
        }

        @Override
        public ContentSink openSink(CompletableFuture<Void> closed) {
            return arrival.map(VersionSupply.Arrival::sink).orElse(ContentSink.NONE);
        }

        /** Never refuses: any member may supply a version, because the version is authorised by its signature or its content ID. */
        @Override
        Optional<String> refusal() {
            return Optional.empty();
        }

        @Override
        TransferActor receive(Start start, Path path) {
            if (arrival.isEmpty()) {
                return TransferActors.relayFromMemory(
                        start.wiring(), start.core(), "this member has not requested that version");
            }
            start.completion().setRequiredContentId(arrival.get().contentId());
            var _ = start.receptionEnded().thenAccept(arrival.get().ended());
            return super.receive(start, path);
        }

        /** A supply creates no file under its name, so the history shows no path for it. */
        @Override
        Optional<Path> directoryForHistory() {
            return Optional.empty();
        }
    }

    /** Applies a rollback, after obtaining its version from another member if necessary. */
    private final class RollbackHandler extends ReceiveDirectoryHandler {
        @Override
        TransferActor receive(Start start, Path path) {
            // A forged rollback must not make this member download anything.
            CompletableFuture<Boolean> isAuthentic = start.verification()
                    .map(check -> check.whenReady().thenApplyAsync(_ -> check.isRollbackAuthentic(), Callbacks.POOL))
                    .orElseGet(() -> CompletableFuture.completedFuture(true));
            return receiveAfter(
                    isAuthentic.thenCompose(authentic -> authentic
                            ? releases.supply().obtain(header, path)
                            : CompletableFuture.completedFuture(null)),
                    start,
                    path);
        }
    }

    private final class DryRunHandler extends ReceiveDirectoryHandler {
        private final TransferKind.DryRun kind;

        DryRunHandler(TransferKind.DryRun kind) {
            this.kind = kind;
        }

        @Override
        String targetName() {
            return kind.realHeader(header).fileName();
        }

        @Override
        TransferActor receive(Start start, Path path) {
            return TransferActors.dryRun(start.wiring(), start.core(), path);
        }

        @Override
        public void addToHistory(boolean isSource) {
            // A dry run changes nothing, so it is not listed.
        }
    }

    /** Handles a transfer that carries a patch, which is distributed like a download but bypasses the cache. */
    private final class PatchTransferHandler implements KindHandler {
        @Override
        public TransferActor createActor(Start start) {
            return patches.receive(start.wiring(), start.core());
        }

        @Override
        public void addToHistory(boolean isSource) {
            wiring.history().started(header, isSource, Optional.empty());
        }

        @Override
        public ContentSink openSink(CompletableFuture<Void> closed) {
            return patches.openSink(header);
        }

        @Override
        public boolean ended(CoordinatorEffect.End end) {
            return false;
        }
    }

    private final class DownloadHandler implements KindHandler {
        @Override
        public TransferActor createActor(Start start) {
            return fetches.get().createActor(start.wiring(), start.core());
        }

        @Override
        public void addToHistory(boolean isSource) {
            wiring.history().started(header, isSource, Optional.empty());
        }

        @Override
        public ContentSink openSink(CompletableFuture<Void> closed) {
            return fetches.get().started(header, closed);
        }

        @Override
        public void stateChanged(MemberState state) {
            fetches.get().stateChanged(header, state);
        }

        /** Keeps the partial copy for the next download of the same key, unless its content is wrong. */
        @Override
        public boolean ended(CoordinatorEffect.End end) {
            fetches.get().ended(header, end);
            return end.mayReturn() || !end.isWrongContent();
        }
    }
}
