package dev.banyan.overlay.transfers;

import dev.banyan.overlay.bulk.BulkSettings;
import dev.banyan.overlay.bulk.ContentSink;
import dev.banyan.overlay.bulk.DownloadWriter;
import dev.banyan.overlay.bulk.HotBudget;
import dev.banyan.overlay.bulk.TransferListener;
import dev.banyan.overlay.bulk.TransferRunner;
import dev.banyan.overlay.bulk.TransferSnapshot;
import dev.banyan.overlay.bulk.coordinator.InlineContent;
import dev.banyan.overlay.bulk.disk.ChunkFile;
import dev.banyan.overlay.bulk.disk.CommitGuard;
import dev.banyan.overlay.bulk.disk.DirectoryStore;
import dev.banyan.overlay.bulk.disk.DiskPool;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.disk.StreamedFile;
import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferSettings;
import dev.banyan.overlay.link.LinkEnd;
import dev.banyan.overlay.link.LinkService;
import dev.banyan.overlay.link.Pacer;
import dev.banyan.overlay.release.Activation;
import dev.banyan.overlay.release.ReceivedDirectories;
import dev.banyan.overlay.release.ReceivedFiles;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the shells of transfers from what a node has once: event loops, disk threads, memory for hot chunks.
 *
 * @param service lends an event loop to each transfer
 * @param coreSettings of the cores that run in them
 * @param sourceLimit bound of what the node sends as a source, over all its transfers
 * @param leftOvers clears receive directories of unfinished copies that are too old
 * @param directories takes what is a directory
 * @param files admits single files
 * @param running all that were made and have not ended; any thread
 */
public record TransferFactory(
        LinkService service,
        DiskPool disk,
        HotBudget hot,
        BulkSettings settings,
        TransferSettings coreSettings,
        Pacer sourceLimit,
        PartialCopyCleaner leftOvers,
        ReceivedDirectories directories,
        ReceivedFiles files,
        Set<Running> running,
        LongSupplier nanoClock) {
    private static final Logger LOG = LoggerFactory.getLogger(TransferFactory.class);

    public static final String NO_DIRECTORY =
            "no receive directory is set: set banyan.bulk.receive-directory, or call Group.receiveInto; to use the node as a relay only, leave it out with --where";

    /** A transfer that was made and has not given everything back. */
    public static final class Running implements TransferListener {
        private final TransferListener owner;
        private final CompletableFuture<Void> end = new CompletableFuture<>();
        private volatile @Nullable TransferRunner runner;

        private Running(TransferListener owner) {
            this.owner = owner;
        }

        private boolean leaves(TransferHeader file) {
            TransferRunner present = runner;
            return present != null && present.isEnding() && present.header().isOfSameFile(file);
        }

        @Override
        public void measured(AccessRate rate) {
            owner.measured(rate);
        }

        @Override
        public void stateChanged(MemberState state) {
            owner.stateChanged(state);
        }

        @Override
        public void snapshot(TransferSnapshot snapshot) {
            owner.snapshot(snapshot);
        }

        @Override
        public ContentSink sink() {
            return owner.sink();
        }

        @Override
        public CommitGuard admission() {
            return owner.admission();
        }

        @Override
        public void naming(Path target, Path what, boolean wasThere) throws StoreException {
            owner.naming(target, what, wasThere);
        }

        @Override
        public void streamEnded() {
            owner.streamEnded();
        }

        @Override
        public void linkOpened(NodeId peer) {
            owner.linkOpened(peer);
        }

        @Override
        public void linkClosed(NodeId peer, LinkEnd linkEnd) {
            owner.linkClosed(peer, linkEnd);
        }

        @Override
        public void linkDone(NodeId peer) {
            owner.linkDone(peer);
        }

        @Override
        public void linksWanted() {
            owner.linksWanted();
        }

        @Override
        public void ended() {
            end.complete(null);
            owner.ended();
        }
    }

    public TransferRunner send(TransferCore core, SourceContent file, TransferListener listener) {
        return register(listener, wiring -> TransferRunner.send(wiring, core, file));
    }

    /** Sends what still comes. */
    TransferRunner stream(TransferCore core, StreamedFile stream, TransferListener listener) {
        return register(listener, wiring -> TransferRunner.stream(wiring, core, stream));
    }

    /**
     * @param activations is told before a directory takes its name
     * @param ready the copy is not opened before this completes; must not fail
     */
    public TransferRunner receive(
            TransferCore core,
            Path directory,
            Optional<InlineContent> content,
            Activation.Listener activations,
            CompletableFuture<Void> ready,
            TransferListener listener) {
        return register(
                listener,
                directories.reportingTo(activations),
                wiring -> TransferRunner.receive(
                        wiring, core, directory, content, CompletableFuture.allOf(left(core.header()), ready)));
    }

    /** Runs blocking work on the disk pool; fails if the pool is full or closed. */
    public <T> CompletableFuture<T> onDisk(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean taken = disk.offer(() -> {
            try {
                result.complete(work.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return taken
                ? result
                : CompletableFuture.failedFuture(new RejectedExecutionException("the disk queue is full"));
    }

    /** Takes part in a transfer in which nothing is sent. */
    TransferRunner rehearse(TransferCore core, Optional<Path> directory, TransferListener listener) {
        return register(
                listener,
                wiring -> directory
                        .map(path -> TransferRunner.rehearse(wiring, core, path))
                        .orElseGet(() -> TransferRunner.relay(wiring, core, NO_DIRECTORY)));
    }

    /** @param reason why this node does not keep the file, but passes it on */
    public TransferRunner relay(TransferCore core, String reason, TransferListener listener) {
        return register(listener, wiring -> TransferRunner.relay(wiring, core, reason));
    }

    /** @param ready ends when the directory is there and has room, as far as it can */
    public TransferRunner receive(
            TransferCore core, Path directory, CompletableFuture<Void> ready, TransferListener listener) {
        return register(
                listener,
                wiring -> TransferRunner.receive(
                        wiring,
                        core,
                        directory,
                        Optional.empty(),
                        left(core.header()).thenCombine(ready.exceptionally(failure -> null), (left, room) -> room)));
    }

    /** @param fetch as in {@link TransferRunner#fetch} */
    public TransferRunner fetch(
            TransferCore core, Path directory, Consumer<DownloadWriter> fetch, TransferListener listener) {
        return register(listener, wiring -> TransferRunner.fetch(wiring, core, directory, left(core.header()), fetch));
    }

    /** Completes when all earlier transfers of the file that are over have closed what they leave of it, and none can take its place. */
    private CompletableFuture<Void> left(TransferHeader header) {
        return CompletableFuture.allOf(running.stream()
                .filter(entry -> entry.leaves(header))
                .map(entry -> entry.end)
                .toArray(CompletableFuture<?>[]::new));
    }

    private TransferRunner register(TransferListener listener, Function<TransferRunner.Wiring, TransferRunner> maker) {
        return register(listener, directories, maker);
    }

    private TransferRunner register(
            TransferListener listener, DirectoryStore store, Function<TransferRunner.Wiring, TransferRunner> maker) {
        Running entry = new Running(listener);
        running.add(entry);
        entry.end.thenRun(() -> running.remove(entry));
        TransferRunner runner = maker.apply(wiring(entry, store));
        entry.runner = runner;
        return runner;
    }

    /**
     * Has every transfer give back what it holds, after its node has died and its sockets are closed. Unfinished files stay.
     *
     * @return completes when all have
     */
    public CompletableFuture<Void> abandonAll() {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (Running entry : running) {
            TransferRunner runner = entry.runner;
            if (runner != null) {
                runner.suspend("the node has died");
                ends.add(entry.end);
            }
        }
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new));
    }

    /** Closes a file that will not be sent after all. */
    public void abandon(ChunkFile file) {
        boolean taken = disk.offer(() -> {
            try {
                file.close();
            } catch (StoreException e) {
                LOG.warn("cannot close what was to be sent: {}", e.getMessage());
            }
        });
        if (!taken) {
            LOG.warn("what was to be sent stays open until this node ends: the disk queue is full");
        }
    }

    private TransferRunner.Wiring wiring(TransferListener listener, DirectoryStore store) {
        EventLoop loop = service.nextLoop();
        return new TransferRunner.Wiring(
                loop,
                disk,
                hot,
                settings,
                nanoClock,
                service.pacer(loop, 0),
                sourceLimit,
                PooledByteBufAllocator.DEFAULT,
                FileOpener.SYSTEM,
                leftOvers,
                store,
                listener);
    }
}
