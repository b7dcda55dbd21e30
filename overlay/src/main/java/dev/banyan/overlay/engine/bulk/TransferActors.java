package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.TransferActor.Wiring;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Spawns a {@link TransferActor} for each part that a node can have in a transfer. The methods that send content need a
 * core from {@link TransferCore#source}; the others need one from {@link TransferCore#recovering}. Any thread; no method
 * blocks.
 */
public final class TransferActors {
    private TransferActors() {}

    /**
     * Sends a file.
     *
     * @param core the source's core; the size in its header must equal the file's
     * @param source the open file; the actor closes it
     */
    public static TransferActor send(Wiring wiring, TransferCore core, SourceContent source) {
        TransferHeader header = core.header();
        if (source.sizeBytes() != header.fileBytes()) {
            throw new IllegalArgumentException("the header of " + header.id() + " announces " + header.fileBytes()
                    + " bytes, but " + source.path() + " has " + source.sizeBytes());
        }
        ChangeTrackingReader original = new ChangeTrackingReader(source);
        TransferFile file = TransferFile.original(header, original, wiring.allocator());
        if (header.pageCount() > 0 && original.needsFlush()) {
            var _ = wiring.loop()
                    .schedule(
                            () -> wiring.disk().offer(original::flush),
                            ChangeTrackingReader.FLUSH_DELAY_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
        return spawn(wiring, core, file, run -> {
            if (header.pageCount() == 0) {
                run.actor.progress.publishDigest(new byte[0]);
            }
        });
    }

    /**
     * Receives a file. A partial copy from before a restart or from an earlier transfer is verified, and its valid
     * chunks are not requested again.
     *
     * @param directory the target directory; if the file cannot be stored there, the transfer fails for this member,
     *     which still relays chunks to others
     * @param content the whole file, if it was sent inline
     * @param earlierCopiesClosed completes, on any thread, once earlier transfers have closed their partial copies in the directory;
     *     the actor opens its own copy only then, and accepts no chunks until it has done so
     */
    public static TransferActor receive(
            Wiring wiring,
            TransferCore core,
            Path directory,
            Optional<InlineContent> content,
            CompletionStage<?> earlierCopiesClosed) {
        return spawn(
                wiring,
                core,
                newCopy(wiring, core, directory),
                run -> earlierCopiesClosed.thenRun(() -> run.later(() -> run.openCopy(content))));
    }

    /**
     * Sends content while this node downloads it from an origin. Sending begins as soon as one chunk has arrived. The
     * download can resume from a partial copy, and continues while the actor restarts.
     *
     * @param earlierCopiesClosed as for {@link #receive}
     * @param fetch receives the writer on the transfer's event loop, and must perform the download on another thread
     */
    public static TransferActor fetch(
            Wiring wiring,
            TransferCore core,
            Path directory,
            CompletionStage<?> earlierCopiesClosed,
            Consumer<DownloadWriter> fetch) {
        TransferHeader header = core.header();
        TransferFile file = TransferFile.forDownload(header, storage(wiring, directory), wiring.allocator());
        TransferActor actor = spawn(wiring, core, file, _ -> {});
        Runnable begin = () -> {
            try {
                fetch.accept(new DownloadWriter(
                        header, file, wiring.allocator(), wiring.listener().sink(), actor::tell));
            } catch (RuntimeException e) {
                // No restart begins the download again, because it might be running.
                actor.tell(new TransferEvent.SourceFailed("internal error: " + e, true));
                throw e;
            }
        };
        earlierCopiesClosed.thenRun(() -> actor.tell(new TransferEvent.TaskDue(begin)));
        return actor;
    }

    /**
     * Sends piped input while this node is still reading it.
     *
     * @param stream the input, whose length is not yet known; the actor closes it
     */
    public static TransferActor stream(Wiring wiring, TransferCore core, StreamedFile stream) {
        TransferActor actor =
                spawn(wiring, core, TransferFile.original(core.header(), stream, wiring.allocator()), _ -> {});
        stream.attach(new StreamedFile.Listener() {
            @Override
            public void chunkCompleted(int index, byte[] digest) {
                actor.tell(new TransferEvent.ChunkProduced(index, digest));
            }

            @Override
            public void ended(BulkFrame.End end) {
                actor.tell(new TransferEvent.PipedInputEnded(end));
            }

            @Override
            public void failed(String reason) {
                actor.tell(new TransferEvent.SourceFailed(reason, false));
            }
        });
        return actor;
    }

    /**
     * Takes part in a dry run: reports how many bytes a real transfer would have to send to this node, and changes
     * nothing.
     *
     * @param directory the directory in which the file would be stored
     */
    public static TransferActor dryRun(Wiring wiring, TransferCore core, Path directory) {
        Destination destination = storage(wiring, directory).destination(core.header());
        return spawn(wiring, core, newCopy(wiring, core, directory), run -> run.beginDryRun(destination));
    }

    /** Takes part in a transfer without storing the file. This member reports the transfer as failed, with the given reason. */
    public static TransferActor relayFromMemory(Wiring wiring, TransferCore core, String reason) {
        return spawn(
                wiring,
                core,
                newCopy(wiring, core, Path.of(".")),
                run -> run.input((_, now) -> run.core.storeFailed(now, reason)));
    }

    /**
     * Relays a transfer of which this node is not a recipient, using a temporary file that never gets a final name.
     *
     * @param directory holds the file until the transfer ends; if the file cannot be stored there, the node relays from
     *     memory
     */
    public static TransferActor relayViaTemporaryFile(Wiring wiring, TransferCore core, Path directory) {
        TransferFile file = TransferFile.relayOnly(core.header(), storage(wiring, directory), wiring.allocator());
        return spawn(wiring, core, file, run -> run.openCopy(Optional.empty()));
    }

    private static TransferFile newCopy(Wiring wiring, TransferCore core, Path directory) {
        return TransferFile.copy(core.header(), storage(wiring, directory), wiring.allocator());
    }

    private static TransferFile.Storage storage(Wiring wiring, Path directory) {
        CommitGuard guard = wiring.listener().commitGuard();
        return new TransferFile.Storage(
                directory, wiring.cleaner(), wiring.directories(), wiring.opener(), wiring.budget(), guard);
    }

    private static TransferActor spawn(
            Wiring wiring, TransferCore core, TransferFile file, Consumer<TransferRun> opening) {
        TransferActor actor = new TransferActor(wiring, core, file, opening);
        actor.spawn(wiring.actors(), "transfer");
        return actor;
    }
}
