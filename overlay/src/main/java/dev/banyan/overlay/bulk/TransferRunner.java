package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.coordinator.InlineContent;
import dev.banyan.overlay.bulk.disk.Destination;
import dev.banyan.overlay.bulk.disk.DirectoryStore;
import dev.banyan.overlay.bulk.disk.DiskPool;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.StreamedFile;
import dev.banyan.overlay.bulk.transfer.SiteSlot;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferEffect;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.link.LinkListener;
import dev.banyan.overlay.link.LinkService;
import dev.banyan.overlay.link.pacing.Pacer;
import dev.banyan.overlay.storage.DiskBudget;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One transfer on one node. Assembles the parts for the node's role, accepts commands, and releases the parts at the end.
 *
 * <p>The public methods may be called from any thread and do not block. Everything else runs on one event loop. The loop
 * and the disk pool must outlive the runner ({@link TransferListener#ended}). The runner ends when it is cancelled or the
 * source fails; until then it serves a finished file to its peers.
 */
public final class TransferRunner {
    private static final Logger LOG = LoggerFactory.getLogger(TransferRunner.class);

    /**
     * What a runner needs.
     *
     * @param loop of the link service; everything of this transfer happens there, also on its links
     * @param disk threads of the node for files and digests
     * @param hot memory of the node for recent chunks
     * @param settings settings of this shell
     * @param nanoClock monotonic time
     * @param limit bound of what this node sends of the transfer; {@link TransferRunner#limit} changes it
     * @param sourceLimit bound of what this node sends of all transfers whose source it is
     * @param allocator of the buffers for chunks read from files
     * @param opener opens the temporary files of receivers
     * @param cleaner clears receive directories of unfinished copies that are too old
     * @param budget admits the copies, and finds content that the node has
     * @param directories takes what is a directory
     * @param listener is told what happens, on {@code loop}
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

    /** What waits to be written is that part of the window at most, so that no peer waits for credit because of it. */
    private static final int WINDOW_PARTS = 16;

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
    private final GrowingContent growing;
    private final Recovery recovery;
    private final TransferSampler sampler;
    private final TransferEffectRunner effects;
    /** Replaces the reception of the file in a dry run; otherwise null. */
    private @Nullable DryRunReceiver dryRun;

    private boolean keepsCopy;
    private volatile boolean ending;

    private TransferRunner(Wiring wiring, TransferCore core, TransferFile file) {
        this(wiring, core, file, core::knownBytes);
    }

    private TransferRunner(Wiring wiring, TransferCore core, TransferFile file, LongSupplier knownBytes) {
        this.wiring = wiring;
        this.file = file;
        file.within(wiring.budget());
        driver = new CoreDriver(wiring, core, this::apply, this::settled, this::end);
        disk = new DiskQueue(wiring.disk(), wiring.loop(), driver::crash);
        pages = new Pages(core.header());
        TransferMeter meter = new TransferMeter(new TransferSavings());
        TransferParts parts = new TransferParts(wiring, driver, file, disk, pages, meter);
        memory = new ChunkMemory(wiring.hot(), core::isOwed);
        writes = new ChunkWrites(
                core.header(),
                file,
                disk,
                memory,
                pages,
                this::chunkStored,
                this::storeFailed,
                pace(wiring.settings(), core.windowBytes()),
                wiring.loop(),
                wiring.nanoClock());
        intake = new ChunkIntake(parts, writes, core::lacksChunks, memory);
        ChunkSender sender = new ChunkSender(parts, memory);
        links = new BulkLinkPorts(parts, intake, sender, core.windowBytes());
        progress = new ProgressPublisher(parts, core, links, memory, knownBytes);
        growing = new GrowingContent(parts, progress);
        sampler = new TransferSampler(parts, links, growing, progress::snapshot);
        recovery = new Recovery(parts, core::lacks);
        effects = new TransferEffectRunner(this, parts, links, intake, recovery, sender, growing, progress);
    }

    private static ChunkWrites.Pace pace(BulkSettings settings, long windowBytes) {
        return new ChunkWrites.Pace(
                Math.min(settings.writeTogetherBytes(), windowBytes / WINDOW_PARTS),
                settings.writeWithin().toNanos());
    }

    /**
     * Sends a file.
     *
     * @param core of the transfer's source; the size in its header must be that of the file
     * @param source the open file; the runner closes it
     */
    public static TransferRunner send(Wiring wiring, TransferCore core, SourceContent source) {
        TransferHeader header = core.header();
        if (source.sizeBytes() != header.fileBytes()) {
            throw new IllegalArgumentException("the header of " + header.id() + " announces " + header.fileBytes()
                    + " bytes, but " + source.path() + " has " + source.sizeBytes());
        }
        TransferFile file = TransferFile.original(header, source, wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file);
        if (header.pageCount() == 0) {
            runner.driver.execute(() -> wiring.listener().digested(header, new byte[0]));
        }
        runner.driver.submit(TransferCore::tick);
        return runner;
    }

    /**
     * Receives a file. What an earlier life of this node or an earlier transfer left of it in the directory is checked and, if right, not
     * fetched again.
     *
     * @param core of a member that does not know yet what it has of the file
     * @param directory where it shall appear; a directory that cannot take it fails this member, which then only relays
     * @param content all of the file, if it came with its announcement
     * @param left completes when nobody is about to leave an unfinished copy there any more; any thread. Links that open before wait
     */
    public static TransferRunner receive(
            Wiring wiring,
            TransferCore core,
            Path directory,
            Optional<InlineContent> content,
            CompletionStage<?> left) {
        TransferRunner runner = receiver(wiring, core, directory);
        left.thenRun(() -> runner.driver.execute(() -> runner.openCopy(content)));
        return runner;
    }

    /**
     * Sends content that this node fetches from outside the group, from its first chunk on. What the node had of it need not come again.
     *
     * @param core of the transfer's source
     * @param directory where it shall appear
     * @param left as for {@link #receive}
     * @param fetch is given the copy to fill, on the transfer's event loop: it must go on elsewhere
     */
    public static TransferRunner fetch(
            Wiring wiring, TransferCore core, Path directory, CompletionStage<?> left, Consumer<DownloadWriter> fetch) {
        TransferFile file =
                TransferFile.growing(core.header(), directory, wiring.cleaner(), wiring.opener(), wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file);
        left.thenRun(() -> runner.driver.execute(() -> {
            if (!runner.driver.isOver()) {
                fetch.accept(new DownloadWriter(
                        core.header(),
                        file,
                        wiring.allocator(),
                        wiring.listener().sink(),
                        runner.growing.downloadListener(runner::downloadFailed)));
                runner.driver.handle(TransferCore::tick);
            }
        }));
        return runner;
    }

    /**
     * Sends what this node still gets as a stream.
     *
     * @param core of the transfer's source
     * @param stream whose end is not known; the runner closes it
     */
    public static TransferRunner stream(Wiring wiring, TransferCore core, StreamedFile stream) {
        TransferFile file = TransferFile.streamed(core.header(), stream, wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file, stream::sizeBytes);
        runner.driver.execute(() -> {
            stream.attach(runner.growing.streamListener());
            runner.driver.handle(TransferCore::tick);
        });
        return runner;
    }

    /**
     * Takes part in a dry run: reports how many bytes this node would need, and changes nothing.
     *
     * @param core of a member that does not know yet what it has of the file
     * @param directory where the file would appear
     */
    public static TransferRunner dryRun(Wiring wiring, TransferCore core, Path directory) {
        TransferRunner runner = receiver(wiring, core, directory);
        DryRunReceiver dryRun = new DryRunReceiver(
                core.header(),
                Destination.of(directory, core.header(), wiring.directories(), FileOpener.SYSTEM)
                        .within(wiring.budget()),
                runner.disk,
                runner.pages,
                runner.driver::handle,
                wiring.listener()::stateChanged);
        runner.dryRun = dryRun;
        runner.driver.execute(dryRun::begin);
        return runner;
    }

    private static TransferRunner receiver(Wiring wiring, TransferCore core, Path directory) {
        TransferFile file = TransferFile.copy(
                core.header(), directory, wiring.cleaner(), wiring.directories(), wiring.opener(), wiring.allocator());
        return new TransferRunner(
                wiring, core, file.admittedBy(wiring.listener().admission()));
    }

    /**
     * Takes part in a transfer without keeping the file: this member fails with the reason and relays.
     *
     * @param core of a member that does not know yet what it has of the file
     */
    public static TransferRunner relay(Wiring wiring, TransferCore core, String reason) {
        TransferRunner runner = receiver(wiring, core, Path.of("."));
        runner.driver.execute(() -> {
            runner.storeFailed(reason);
            runner.driver.handle(TransferCore::tick);
        });
        return runner;
    }

    /**
     * Relays a transfer of which this node is no recipient, from a file without a name.
     *
     * @param core of a member that does not know yet what it has of the file
     * @param directory where the file takes space until the transfer ends; if it cannot, the node relays from memory
     */
    public static TransferRunner spool(Wiring wiring, TransferCore core, Path directory) {
        TransferFile file = TransferFile.unnamed(core.header(), directory, wiring.opener(), wiring.allocator());
        TransferRunner runner = new TransferRunner(wiring, core, file);
        runner.driver.execute(() -> runner.openCopy(Optional.empty()));
        return runner;
    }

    /** The header of the transfer. */
    public TransferHeader header() {
        return driver.header();
    }

    /**
     * The listener to dial or accept one bulk link with; a new one for each link.
     *
     * @param peer who is or shall be at the other end
     * @param role what the peer is to this node in the tree
     */
    public LinkListener linkListener(NodeId peer, LinkRole role) {
        return links.newPort(peer, role, Optional.empty());
    }

    /** As {@link #linkListener}, for a peer in another site. The link also obeys the given limit. */
    public LinkListener crossSiteListener(NodeId peer, LinkRole role, Site site, Pacer limit) {
        return links.newPort(peer, role, Optional.of(new BulkLinkPort.Remote(site, limit)));
    }

    /**
     * The group's root has planned who is to push each stripe to this node.
     *
     * @param parents one for each stripe; empty where the plan names none
     */
    public void planned(List<Optional<NodeId>> parents) {
        driver.submit((core, now) -> core.planned(now, parents));
    }

    /**
     * Bounds what this node sends of the transfer from now on.
     *
     * @param bitsPerSecond 0 for no limit
     */
    public void limit(long bitsPerSecond) {
        wiring.limit().rate(bitsPerSecond);
    }

    /** See {@link TransferCore#crossSiteLimited}. */
    public void crossSiteLimited(long bitsPerSecond) {
        driver.submit((core, now) -> core.crossSiteLimited(now, bitsPerSecond));
    }

    /** The response to {@link TransferListener#slotWanted}. */
    public void slotGranted(boolean inbound, SiteSlot slot) {
        driver.submit((core, now) -> core.slotGranted(now, inbound, slot));
        driver.execute(() -> sampler.slotGranted(inbound, slot));
    }

    /** Observes the transfer for a second, and calls back on its event loop unless that shuts down. */
    public void sample(LinkService service, Consumer<TransferSample> done) {
        driver.execute(() -> sampler.sample(service).thenAccept(done));
    }

    /** Closes the open links to a peer. */
    public void closeLinks(NodeId peer, String reason) {
        driver.execute(() -> links.closeTo(peer, reason));
    }

    /** Ends the transfer at this node: an unfinished copy is removed, all links are closed. */
    public void cancel(String reason) {
        ending = true;
        driver.submit((core, now) -> core.cancelled(now, reason));
    }

    /** Ends the transfer at this node as {@link #cancel} does, but leaves an unfinished copy for a later life of the node. */
    public void suspend(String reason) {
        ending = true;
        driver.execute(() -> {
            keepsCopy = true;
            driver.handle((core, now) -> core.cancelled(now, reason));
        });
    }

    /** Whether {@link #cancel} or {@link #suspend} was called. Until this has ended, the file may still get its name. */
    public boolean isEnding() {
        return ending;
    }

    private void apply(TransferEffect effect) {
        effect.accept(effects);
    }

    private void settled() {
        progress.publishReadable();
        progress.publishSoon();
    }

    /** A page of digests has come and is held. */
    void pageCame(int page) {
        recovery.pageCame(page);
        if (dryRun != null) {
            dryRun.pageCame();
        }
    }

    private void chunkStored(int index) {
        driver.batch((core, now) -> core.chunkStored(now, index));
    }

    private void storeFailed(String reason) {
        driver.handle((core, now) -> core.storeFailed(now, reason));
    }

    private void downloadFailed(String reason, boolean keeps) {
        keepsCopy = keeps;
        driver.handle((core, now) -> core.sourceFailed(now, reason));
    }

    private void openCopy(Optional<InlineContent> content) {
        if (driver.isOver()) {
            return;
        }
        content.ifPresentOrElse(recovery::fill, recovery::begin);
        driver.handle(TransferCore::tick);
    }

    private void end() {
        recovery.cancel();
        if (dryRun != null) {
            dryRun.cancel();
        }
        links.closeAll();
        intake.close();
        memory.close();
        progress.cancel();
        writes.close(this::closeFile);
        disk.whenIdle(() -> {
            try {
                progress.publish();
            } finally {
                wiring.listener().ended();
            }
        });
    }

    /** Closes the file on the disk pool; an unfinished copy is removed, unless the transfer is suspended. */
    void closeFile() {
        boolean keeps = keepsCopy;
        disk.run(
                () -> {
                    if (keeps) {
                        file.keep();
                    } else {
                        file.close();
                    }
                    return true;
                },
                closed -> {},
                e -> LOG.warn("transfer {}: {}", header().id(), e.getMessage()));
    }
}
