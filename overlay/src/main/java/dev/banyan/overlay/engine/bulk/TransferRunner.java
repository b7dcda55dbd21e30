package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.DirectoryStore;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one transfer on one node. It connects the {@link TransferCore} to the links, the file and the chunks in memory.
 * It also accepts commands, and releases these resources at the end.
 *
 * <p>The factory methods that send content need a core from {@link TransferCore#source}; the others need one from {@code
 * TransferCore.recovering}.
 *
 * <p>The public methods may be called from any thread and do not block. Everything else runs on one event loop, except
 * for file I/O and hashing, which run on the disk pool. The loop and the disk pool must keep running until the runner
 * has called {@link TransferListener#ended}.
 *
 * <p>The runner ends when it is cancelled or suspended, or after an internal error. On the source, it also ends if the
 * content cannot be read or has changed. A complete file does not end the runner, which continues to serve the file to
 * its peers.
 */
public final class TransferRunner {
    private static final Logger LOG = LoggerFactory.getLogger(TransferRunner.class);

    /**
     * The dependencies of a runner.
     *
     * @param loop an event loop of the link service, on which the transfer runs
     * @param hot the memory budget for caching recently verified or read chunks
     * @param nanoClock monotonic time
     * @param limit limits this node's send rate for this transfer; changed by {@link TransferRunner#limit}
     * @param sourceLimit limits the combined send rate of all transfers whose source is this node
     * @param allocator allocates the buffers for chunks that are read from files
     * @param opener opens the temporary files of recipients
     * @param budget decides whether the disk has room for a copy, and finds content that the node already stores
     * @param listener receives the transfer's events, on {@code loop}
     */
    public record Wiring(
            EventLoop loop,
            DiskPool disk,
            HotBudget hot,
            BulkSettings settings,
            LongSupplier nanoClock,
            Pacer limit,
            Pacer sourceLimit,
            ByteBufAllocator allocator,
            FileOpener opener,
            PartialCopyCleaner cleaner,
            DiskBudget budget,
            DirectoryStore directories,
            TransferListener listener) {}

    /** Limits a write batch to 1/n of the window. Unwritten chunks occupy the window, and could stall a sender. */
    private static final int WRITE_BATCHES_PER_WINDOW = 16;

    private final Wiring wiring;
    private final CoreDriver driver;
    private final TransferFile file;
    private final DiskQueue disk;
    private final Pages pages;
    private final ChunkMemory memory;
    private final ChunkWrites writes;
    private final ChunkIntake intake;
    private final BulkLinkPorts links;
    private final ProgressPublisher progress;
    private final GrowingContent growingContent;
    private final LocalRecovery recovery;
    private final TransferSampler sampler;
    private final TransferEffectRunner effects;
    /** Null unless the transfer is a dry run. */
    private @Nullable DryRunReceiver dryRun;

    private boolean keepsPartialCopy;
    private volatile boolean ending;

    private TransferRunner(Wiring wiring, TransferCore core, TransferFile file) {
        this(wiring, core, file, core::knownBytes);
    }

    private TransferRunner(Wiring wiring, TransferCore core, TransferFile file, LongSupplier knownBytes) {
        this.wiring = wiring;
        this.file = file;
        file.setDiskBudget(wiring.budget());
        driver = new CoreDriver(wiring, core, this::apply, this::publishProgress, this::end);
        boolean isSmall = core.header().fileBytes() <= TransferHeader.SMALL_BYTES_MAX;
        disk = new DiskQueue(
                isSmall ? wiring.disk().forSmallContent() : wiring.disk(),
                wiring.loop(),
                driver::failWithInternalError);
        pages = new Pages(core.header());
        TransferMeter meter = new TransferMeter(new TransferSavings());
        memory = new ChunkMemory(wiring.hot(), core::isAwaitedByPeer);
        TransferParts parts = new TransferParts(wiring, driver, file, disk, pages, memory, meter);
        writes = new ChunkWrites(
                core.header(),
                file,
                disk,
                memory,
                pages,
                this::chunkStored,
                this::storeFailed,
                batchLimits(wiring.settings(), core.windowBytes()),
                wiring.loop(),
                wiring.nanoClock());
        intake = new ChunkIntake(parts, writes, core::lacksChunks);
        ChunkSender sender = new ChunkSender(parts);
        links = new BulkLinkPorts(parts, intake, sender, core.windowBytes());
        progress = new ProgressPublisher(parts, core, links, knownBytes);
        growingContent = new GrowingContent(parts, progress);
        sampler = new TransferSampler(parts, links, growingContent, progress::snapshot);
        recovery = new LocalRecovery(parts, core::lacks);
        effects = new TransferEffectRunner(
                this, parts, links, intake, writes, recovery, sender, growingContent, progress);
    }

    private static ChunkWrites.BatchLimits batchLimits(BulkSettings settings, long windowBytes) {
        return new ChunkWrites.BatchLimits(
                Math.min(settings.writeBatchBytes(), windowBytes / WRITE_BATCHES_PER_WINDOW),
                settings.writeBatchDelayMax().toNanos());
    }

    /**
     * Sends a file.
     *
     * @param core the source's core; the size in its header must equal the file's
     * @param source the open file; the runner closes it
     */
    public static TransferRunner send(Wiring wiring, TransferCore core, SourceContent source) {
        TransferHeader header = core.header();
        if (source.sizeBytes() != header.fileBytes()) {
            throw new IllegalArgumentException("the header of " + header.id() + " announces " + header.fileBytes()
                    + " bytes, but " + source.path() + " has " + source.sizeBytes());
        }
        ChangeTrackingReader original = new ChangeTrackingReader(source);
        TransferFile file = TransferFile.original(header, original, wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file);
        if (header.pageCount() == 0) {
            runner.driver.execute(() -> wiring.listener().contentDigestKnown(header, new byte[0]));
        } else if (original.needsFlush()) {
            var _ = wiring.loop()
                    .schedule(
                            () -> wiring.disk().offer(original::flush),
                            ChangeTrackingReader.FLUSH_DELAY_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
        runner.driver.submit(TransferCore::tick);
        return runner;
    }

    /**
     * Receives a file. A partial copy from before a restart or from an earlier transfer is verified, and its valid
     * chunks are not requested again.
     *
     * @param directory the target directory; if the file cannot be stored there, the transfer fails for this member,
     *     which still relays chunks to others
     * @param content the whole file, if it was sent inline
     * @param earlierCopiesClosed completes, on any thread, once earlier transfers have closed their partial copies in the directory;
     *     the runner opens its own copy only then, and accepts no chunks until it has done so
     */
    public static TransferRunner receive(
            Wiring wiring,
            TransferCore core,
            Path directory,
            Optional<InlineContent> content,
            CompletionStage<?> earlierCopiesClosed) {
        TransferRunner runner = newReceiver(wiring, core, directory);
        earlierCopiesClosed.thenRun(() -> runner.driver.execute(() -> runner.openCopy(content)));
        return runner;
    }

    /**
     * Sends content while this node downloads it from an origin. Sending begins as soon as one chunk has arrived. The
     * download can resume from a partial copy.
     *
     * @param earlierCopiesClosed as for {@link #receive}
     * @param fetch receives the writer on the transfer's event loop, and must perform the download on another thread
     */
    public static TransferRunner fetch(
            Wiring wiring,
            TransferCore core,
            Path directory,
            CompletionStage<?> earlierCopiesClosed,
            Consumer<DownloadWriter> fetch) {
        TransferFile file = TransferFile.forDownload(
                core.header(), directory, wiring.cleaner(), wiring.opener(), wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file);
        earlierCopiesClosed.thenRun(() -> runner.driver.execute(() -> {
            if (!runner.driver.isOver()) {
                fetch.accept(new DownloadWriter(
                        core.header(),
                        file,
                        wiring.allocator(),
                        wiring.listener().sink(),
                        runner.growingContent.downloadListener(runner::downloadFailed)));
                runner.driver.handleInput(TransferCore::tick);
            }
        }));
        return runner;
    }

    /**
     * Sends piped input while this node is still reading it.
     *
     * @param stream the input, whose length is not yet known; the runner closes it
     */
    public static TransferRunner stream(Wiring wiring, TransferCore core, StreamedFile stream) {
        TransferFile file = TransferFile.original(core.header(), stream, wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file, stream::sizeBytes);
        runner.driver.execute(() -> {
            stream.attach(runner.growingContent.pipedInputListener());
            runner.driver.handleInput(TransferCore::tick);
        });
        return runner;
    }

    /**
     * Takes part in a dry run: reports how many bytes a real transfer would have to send to this node, and changes
     * nothing.
     *
     * @param directory the directory in which the file would be stored
     */
    public static TransferRunner dryRun(Wiring wiring, TransferCore core, Path directory) {
        TransferRunner runner = newReceiver(wiring, core, directory);
        DryRunReceiver dryRun = new DryRunReceiver(
                core.header(),
                Destination.of(directory, core.header(), wiring.directories(), FileOpener.SYSTEM)
                        .withBudget(wiring.budget()),
                runner.disk,
                runner.pages,
                runner.driver::handleInput,
                wiring.listener()::stateChanged);
        runner.dryRun = dryRun;
        runner.driver.execute(dryRun::begin);
        return runner;
    }

    private static TransferRunner newReceiver(Wiring wiring, TransferCore core, Path directory) {
        TransferFile file = TransferFile.copy(
                core.header(), directory, wiring.cleaner(), wiring.directories(), wiring.opener(), wiring.allocator());
        return new TransferRunner(
                wiring, core, file.setCommitGuard(wiring.listener().commitGuard()));
    }

    /** Takes part in a transfer without storing the file. This member reports the transfer as failed, with the given reason. */
    public static TransferRunner relayFromMemory(Wiring wiring, TransferCore core, String reason) {
        TransferRunner runner = newReceiver(wiring, core, Path.of("."));
        runner.driver.execute(() -> {
            runner.storeFailed(reason);
            runner.driver.handleInput(TransferCore::tick);
        });
        return runner;
    }

    /**
     * Relays a transfer of which this node is not a recipient, using a temporary file that never gets a final name.
     *
     * @param directory holds the file until the transfer ends; if the file cannot be stored there, the node relays from
     *     memory
     */
    public static TransferRunner relayViaTemporaryFile(Wiring wiring, TransferCore core, Path directory) {
        TransferFile file = TransferFile.relayOnly(core.header(), directory, wiring.opener(), wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file);
        runner.driver.execute(() -> runner.openCopy(Optional.empty()));
        return runner;
    }

    public TransferHeader header() {
        return driver.header();
    }

    /** Creates the listener for one bulk link. The peer's role is {@link LinkRole#PARENT} if this node dials. */
    public LinkListener linkListener(NodeId peer, LinkRole role) {
        return links.newPort(peer, role, Optional.empty());
    }

    /** As {@link #linkListener}, for a peer in another site; {@code limit} paces all cross-site chunks of this node. */
    public LinkListener crossSiteLinkListener(NodeId peer, LinkRole role, Site site, Pacer limit) {
        return links.newPort(peer, role, Optional.of(new BulkLinkPort.CrossSitePeer(site, limit)));
    }

    /** Sets this node's planned parent in each stripe. An element is empty if the plan names no parent. */
    public void setPlannedParents(List<Optional<NodeId>> parents) {
        driver.submit((core, now) -> core.setPlannedParents(now, parents));
    }

    /** Changes this node's send limit for the transfer; 0 for no limit. */
    public void limit(long bitsPerSecond) {
        wiring.limit().rate(bitsPerSecond);
    }

    public void setCrossSiteLimit(long bitsPerSecond) {
        driver.submit((core, now) -> core.setCrossSiteLimit(now, bitsPerSecond));
    }

    /** Grants the transfer a slot, in response to {@link TransferListener#slotWanted}. */
    public void slotGranted(boolean inbound, SiteSlot slot) {
        driver.submit((core, now) -> core.slotGranted(now, inbound, slot));
        driver.execute(() -> sampler.slotGranted(inbound, slot));
    }

    /**
     * Measures the transfer's rates and bottlenecks for a second, and then calls {@code onSample} on the transfer's event
     * loop. There is no call if the loop shuts down first.
     */
    public void sample(LinkService service, Consumer<TransferSample> onSample) {
        driver.execute(() -> sampler.sample(service).thenAccept(onSample));
    }

    /** Returns the last periodic snapshot with updated byte counts, which include the chunks sent since then. */
    public TransferSnapshot snapshotWithCurrentCounts() {
        return progress.snapshotWithCurrentCounts();
    }

    public void closeLinks(NodeId peer, String reason) {
        driver.execute(() -> links.closeLinksTo(peer, reason));
    }

    /** Ends the transfer at this node: an unfinished copy is removed, all links are closed. */
    public void cancel(String reason) {
        ending = true;
        driver.submit((core, now) -> core.cancelled(now, reason));
    }

    /**
     * Ends the transfer on this node as {@link #cancel} does, but keeps an unfinished copy for resumption after a
     * restart.
     */
    public void suspend(String reason) {
        ending = true;
        driver.execute(() -> {
            keepsPartialCopy = true;
            driver.handleInput((core, now) -> core.cancelled(now, reason));
        });
    }

    /**
     * Whether {@link #cancel} or {@link #suspend} was called. The runner may still be closing its file, or giving a
     * complete copy its final name.
     */
    public boolean isEnding() {
        return ending;
    }

    private void apply(TransferEffect effect) {
        effects.execute(effect);
    }

    private void publishProgress() {
        progress.publishReadable();
        progress.publishSoon();
    }

    void pageArrived(int page) {
        recovery.pageArrived(page);
        if (dryRun != null) {
            dryRun.pageArrived();
        }
    }

    private void chunkStored(int index) {
        driver.handleInBatch((core, now) -> core.chunkStored(now, index));
    }

    private void storeFailed(String reason) {
        driver.handleInput((core, now) -> core.storeFailed(now, reason));
    }

    private void downloadFailed(String reason, boolean keepsPartial) {
        keepsPartialCopy = keepsPartial;
        driver.handleInput((core, now) -> core.sourceFailed(now, reason));
    }

    private void openCopy(Optional<InlineContent> content) {
        if (driver.isOver()) {
            return;
        }
        content.ifPresentOrElse(recovery::storeInlineContent, recovery::begin);
        driver.handleInput(TransferCore::tick);
    }

    private void end() {
        recovery.cancel();
        if (dryRun != null) {
            dryRun.cancel();
        }
        links.closeAll();
        intake.close();
        memory.close();
        progress.cancelScheduledSnapshot();
        writes.close(this::closeFile);
        disk.whenIdle(() -> {
            try {
                progress.publishSnapshot();
            } finally {
                wiring.listener().ended();
            }
        });
    }

    /**
     * Closes the file on the disk pool. An unfinished copy is removed, unless the transfer was suspended or is a failed
     * download that can be resumed.
     */
    void closeFile() {
        disk.runAction(
                keepsPartialCopy ? file::closeKeepingPartialCopy : file::close,
                () -> {},
                e -> LOG.warn("transfer {}: {}", header().id(), e.getMessage()));
    }
}
