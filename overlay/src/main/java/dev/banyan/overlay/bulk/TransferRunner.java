package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.coordinator.InlineContent;
import dev.banyan.overlay.bulk.disk.Destination;
import dev.banyan.overlay.bulk.disk.DirectoryStore;
import dev.banyan.overlay.bulk.disk.DiskPool;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.StreamedFile;
import dev.banyan.overlay.bulk.disk.VerifiedFile;
import dev.banyan.overlay.bulk.transfer.BulkFrame;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.SiteSlot;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.link.Link;
import dev.banyan.overlay.link.LinkEnd;
import dev.banyan.overlay.link.LinkListener;
import dev.banyan.overlay.link.LinkLoops;
import dev.banyan.overlay.link.pacing.Alarm;
import dev.banyan.overlay.link.pacing.Pacer;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One transfer at one node: feeds the pure core with what happens on links and disk, and carries out what it decides.
 *
 * <p>The public methods may be called from any thread and return at once; everything else happens on one event loop,
 * which like the disk pool must outlive the runner ({@link TransferListener#ended}). The runner ends when it is cancelled or the source
 * fails; until then a finished file stays offered to whoever asks.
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
            DirectoryStore directories,
            TransferListener listener) {}

    /** What waits to be written is that part of the window at most, so that no peer waits for credit because of it. */
    private static final int WINDOW_PARTS = 16;

    private final Wiring wiring;
    private final TransferCore core;
    private final BulkCodec codec;
    private final TransferFile file;
    private final DiskQueue disk;
    private final Pages pages;
    private final VerifiedFile verified;
    private final ChunkMemory memory;
    private final TransferSavings savings = new TransferSavings();
    private final TransferMeter meter = new TransferMeter(savings);
    private final ChunkWrites writes;
    private final ChunkIntake intake;
    private final ChunkSender sender;
    private final TransferEffectRunner effects;
    private final Recovery recovery;
    /** Replaces the reception of the file in a dry run; otherwise null. */
    private @Nullable DryRunReceiver dryRun;

    private final AwaitedPages awaited;
    private final Map<Integer, BulkLinkPort> ports = new LinkedHashMap<>();
    private final Deque<TransferCore.Call> calls = new ArrayDeque<>();
    private final Alarm wake;
    private final Alarm snapshots;
    private final long inboxLimitBytes;
    private int lastLinkNumber;
    private boolean handling;
    private boolean batchOpen;
    private boolean over;
    private boolean keepsCopy;

    /** Whether clients read the content while it arrives from other members. */
    private final boolean feedsSink;

    private long readableBytes;
    /** Size of the file as far as it is known. */
    private LongSupplier knownBytes;

    private volatile boolean ending;

    private TransferRunner(Wiring wiring, TransferCore core, TransferFile file) {
        this.wiring = wiring;
        this.core = core;
        this.knownBytes = core::knownBytes;
        this.file = file;
        feedsSink = !file.isOriginal() && wiring.listener().sink() != ContentSink.NONE;
        codec = new BulkCodec(core.header());
        // A peer may have sent all it was granted while the loop was busy, however large the window is set.
        inboxLimitBytes = Math.max(wiring.settings().inboxBytes(), 2 * core.windowBytes());
        disk = new DiskQueue(wiring.disk(), wiring.loop(), this::crash);
        pages = new Pages(core.header());
        verified = file.verified(pages::digestOf);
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
        intake = new ChunkIntake(
                core.header(), disk, writes, core::lacksChunks, memory, pages, meter, wiring, this::batch);
        sender = new ChunkSender(wiring, file, disk, memory, meter, this::batch);
        wake = new Alarm(wiring.loop(), wiring.nanoClock(), () -> handle(TransferCore::tick));
        snapshots = new Alarm(wiring.loop(), wiring.nanoClock(), this::tick);
        recovery = new Recovery(new PatchRestore.Wiring(this, wiring, file, disk, pages, savings), meter, core::lacks);
        awaited = new AwaitedPages(pages, page -> handle((present, now) -> present.pageReady(now, page)));
        effects = new TransferEffectRunner(this, wiring, ports, file, disk, pages, intake, recovery, sender, awaited);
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
            runner.execute(() -> wiring.listener().digested(header, new byte[0]));
        }
        runner.execute(() -> runner.handle(TransferCore::tick));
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
        left.thenRun(() -> runner.execute(() -> runner.openCopy(content)));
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
        left.thenRun(() -> runner.execute(() -> {
            if (!runner.over) {
                fetch.accept(new DownloadWriter(
                        core.header(),
                        file,
                        wiring.allocator(),
                        wiring.listener().sink(),
                        runner.new Growth()));
                runner.handle(TransferCore::tick);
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
        TransferRunner runner = new TransferRunner(wiring, core, file);
        runner.knownBytes = stream::sizeBytes;
        runner.execute(() -> {
            stream.attach(runner.new Stream());
            runner.handle(TransferCore::tick);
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
                Destination.of(directory, core.header(), wiring.directories(), FileOpener.SYSTEM),
                runner.disk,
                runner.pages,
                runner::handle,
                wiring.listener()::stateChanged);
        runner.dryRun = dryRun;
        runner.execute(dryRun::begin);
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
        runner.execute(() -> {
            runner.storeFailed(reason);
            runner.handle(TransferCore::tick);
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
        runner.execute(() -> runner.openCopy(Optional.empty()));
        return runner;
    }

    /** The header of the transfer. */
    public TransferHeader header() {
        return core.header();
    }

    /**
     * The listener to dial or accept one bulk link with; a new one for each link.
     *
     * @param peer who is or shall be at the other end
     * @param role what the peer is to this node in the tree
     */
    public LinkListener linkListener(NodeId peer, LinkRole role) {
        return new BulkLinkPort(this, peer, role, Optional.empty());
    }

    /** As {@link #linkListener}, for a peer in another site. The link also obeys the given limit. */
    public LinkListener crossSiteListener(NodeId peer, LinkRole role, Site site, Pacer limit) {
        return new BulkLinkPort(this, peer, role, Optional.of(new BulkLinkPort.Remote(site, limit)));
    }

    /**
     * The group's root has planned who is to push each stripe to this node.
     *
     * @param parents one for each stripe; empty where the plan names none
     */
    public void planned(List<Optional<NodeId>> parents) {
        execute(() -> handle((core, now) -> core.planned(now, parents)));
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
        execute(() -> handle((core, now) -> core.crossSiteLimited(now, bitsPerSecond)));
    }

    /** The response to {@link TransferListener#slotWanted}. */
    public void slotGranted(boolean inbound, SiteSlot slot) {
        execute(() -> handle((core, now) -> core.slotGranted(now, inbound, slot)));
    }

    /** Closes the open links to a peer. */
    public void closeLinks(NodeId peer, String reason) {
        execute(() -> ports.values().stream()
                .filter(port -> port.peer().equals(peer))
                .toList()
                .forEach(port -> closeLink(port, reason)));
    }

    /** Ends the transfer at this node: an unfinished copy is removed, all links are closed. */
    public void cancel(String reason) {
        ending = true;
        execute(() -> handle((core, now) -> core.cancelled(now, reason)));
    }

    /** Ends the transfer at this node as {@link #cancel} does, but leaves an unfinished copy for a later life of the node. */
    public void suspend(String reason) {
        ending = true;
        execute(() -> {
            keepsCopy = true;
            handle((core, now) -> core.cancelled(now, reason));
        });
    }

    /** Whether {@link #cancel} or {@link #suspend} was called. Until this has ended, the file may still get its name. */
    public boolean isEnding() {
        return ending;
    }

    /** Brings what the thread of a fetch tells to the transfer's loop. */
    private final class Growth implements DownloadWriter.Listener {
        @Override
        public void chunk(int index, byte[] digests) {
            execute(() -> {
                if (!over) {
                    meter.verified(wiring.nanoClock().getAsLong(), core.header().chunkLength(index));
                    awaited.came(index, digests);
                    publishSoon();
                }
            });
        }

        @Override
        public void finished() {
            execute(() -> wiring.listener().stateChanged(new MemberState.Verified()));
        }

        @Override
        public void failed(String reason, boolean keeps) {
            execute(() -> {
                keepsCopy = keeps;
                handle((present, now) -> present.sourceFailed(now, reason));
            });
        }
    }

    /** Brings what the thread tells that appends to a stream to the transfer's loop. */
    private final class Stream implements StreamedFile.Listener {
        @Override
        public void chunk(int index, byte[] digest) {
            execute(() -> {
                if (!over) {
                    awaited.came(index, digest);
                    publishSoon();
                }
            });
        }

        @Override
        public void ended(BulkFrame.End end) {
            execute(() -> handle((present, now) -> present.streamEnded(now, end)));
        }

        @Override
        public void failed(String reason) {
            execute(() -> handle((present, now) -> present.sourceFailed(now, reason)));
        }
    }

    /** Clients of this node read downloaded content as it arrives from the group. */
    private void tellReadable() {
        if (feedsSink && core.bytesFromBegin() > readableBytes) {
            readableBytes = core.bytesFromBegin();
            wiring.listener().sink().readable(verified, readableBytes);
        }
    }

    /** The copy, verified against the pages; any thread. */
    VerifiedFile verified() {
        return verified;
    }

    // ---- for ports and parts

    BulkCodec codec() {
        return codec;
    }

    /** For a new link; any thread. */
    CompressionHandshake newHandshake() {
        return new CompressionHandshake(wiring.settings().patch(), disk);
    }

    /** Where everything of this transfer happens. */
    EventLoop loop() {
        return wiring.loop();
    }

    /** What the links of this transfer wait for before the node's uplink. */
    List<Pacer> pacers() {
        return file.isOriginal() ? List.of(wiring.limit(), wiring.sourceLimit()) : List.of(wiring.limit());
    }

    boolean isOver() {
        return over;
    }

    long inboxLimitBytes() {
        return inboxLimitBytes;
    }

    /**
     * Runs a task on the transfer's loop, always later, so that no input comes in the middle of an effect. When the loop has
     * ended, the node has, and there is nothing left to do for.
     */
    void execute(Runnable task) {
        try {
            wiring.loop().execute(guarded(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("{}: the event loop has shut down", core.header().id());
        }
    }

    /**
     * As {@link #execute}, but ahead of received chunks that still wait for verification. A relay that is short of CPU time would otherwise send almost
     * nothing until it has worked through its window, and report that as the rate of its uplink.
     */
    void executeInThisTurn(Runnable task) {
        if (wiring.loop().inEventLoop() && !wiring.loop().isShuttingDown()) {
            LinkLoops.atEndOfTurn(wiring.loop(), guarded(task));
        } else {
            execute(task);
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                crash(e);
            }
        };
    }

    void opened(BulkLinkPort port, Link link) {
        if (over) {
            link.close("the transfer has ended on this node");
            return;
        }
        port.open(++lastLinkNumber, link);
        ports.put(port.number(), port);
        wiring.listener().linkOpened(port.peer());
        handle((core, now) -> core.linkOpened(now, port.number(), port.peer(), port.role(), port.isRemote()));
    }

    void closed(BulkLinkPort port, LinkEnd end) {
        sender.dropAll(port);
        if (ports.remove(port.number()) != null) {
            handle((core, now) -> core.linkClosed(now, port.number()));
        }
        if (!over) {
            wiring.listener().linkClosed(port.peer(), end);
        }
    }

    void suspected(BulkLinkPort port, boolean suspected) {
        if (ports.containsKey(port.number())) {
            handle((core, now) -> core.linkSuspected(now, port.number(), suspected));
        }
    }

    void drained(BulkLinkPort port) {
        sender.pump(port);
    }

    void received(BulkLinkPort port, BulkFrame frame) {
        TransferCore.Call call = (core, now) -> core.frameReceived(now, port.number(), frame);
        if (frame instanceof BulkFrame.Have || frame instanceof BulkFrame.Grant) {
            batch(call);
        } else {
            handle(call);
        }
    }

    void receivedPage(BulkLinkPort port, DecodedFrame.Page page, ByteBuf payload) {
        if (over) {
            payload.release();
            return;
        }
        long handle = intake.hold(payload, false);
        handle((core, now) -> core.pageReceived(now, port.number(), page.page(), page.bytes(), handle));
    }

    void receivedChunk(BulkLinkPort port, DecodedFrame.Chunk chunk, ByteBuf payload) {
        if (over) {
            payload.release();
            return;
        }
        int wireBytes = payload.readableBytes() - BulkCodec.INDEX_BYTES;
        meter.received(port, wireBytes);
        long handle = intake.hold(payload, chunk.compressed());
        batch((core, now) -> core.chunkReceived(now, port.number(), chunk.index(), chunk.bytes(), wireBytes, handle));
    }

    void countMalformed() {
        meter.malformed();
    }

    // ---- the core

    /** Tells the core something, after what it is being told, and carries out its answers. */
    void handle(TransferCore.Call call) {
        if (over) {
            return;
        }
        calls.add(call);
        if (handling) {
            return;
        }
        handling = true;
        try {
            TransferCore.Call next = calls.poll();
            while (next != null) {
                next.on(core, wiring.nanoClock().getAsLong()).forEach(effect -> effect.accept(effects));
                if (core.isOver()) {
                    end();
                }
                next = calls.poll();
            }
        } catch (RuntimeException e) {
            crash(e);
        } finally {
            handling = false;
        }
        if (!over && !batchOpen) {
            tellReadable();
            wake.at(core.nextWakeNanos());
            publishSoon();
        }
    }

    /** As {@link #handle}, for the inputs that every chunk causes. Those of one turn of the event loop form a batch. */
    private void batch(TransferCore.Call call) {
        if (!batchOpen && !over) {
            batchOpen = true;
            executeInThisTurn(() -> {
                batchOpen = false;
                handle(TransferCore::tick);
            });
        }
        handle((core, now) -> core.batch(now, call));
    }

    private void publishSoon() {
        snapshots.at(wiring.nanoClock().getAsLong()
                + wiring.settings().snapshotInterval().toNanos());
    }

    /** A page of digests has come and is held. */
    void pageCame(int page) {
        recovery.pageCame(page);
        if (dryRun != null) {
            dryRun.pageCame();
        }
    }

    private void chunkStored(int index) {
        batch((core, now) -> core.chunkStored(now, index));
    }

    private void storeFailed(String reason) {
        handle((core, now) -> core.storeFailed(now, reason));
    }

    /** A fault of this program: the transfer ends at this node, the node goes on. */
    private void crash(RuntimeException fault) {
        LOG.error("transfer {} failed on this node with an internal error", header().id(), fault);
        if (!over) {
            end();
            wiring.listener().stateChanged(new MemberState.Failed("internal error: " + fault));
        }
    }

    // ---- progress

    private void tick() {
        memory.trim();
        publish();
    }

    /** Tells the listener how things stand now. */
    void publish() {
        wiring.listener()
                .snapshot(meter.snapshot(
                        wiring.nanoClock().getAsLong(),
                        core.memberState(),
                        knownBytes.getAsLong(),
                        core.isGrowing(),
                        core.stats(),
                        ports.size(),
                        memory.hotBytes()));
    }

    // ---- file and end

    private void openCopy(Optional<InlineContent> content) {
        if (over) {
            return;
        }
        content.ifPresentOrElse(recovery::fill, recovery::begin);
        handle(TransferCore::tick);
    }

    private void closeLink(BulkLinkPort port, String reason) {
        Link link = port.link();
        if (link != null) {
            link.close(reason);
        }
    }

    private void end() {
        if (over) {
            return;
        }
        over = true;
        recovery.cancel();
        if (dryRun != null) {
            dryRun.cancel();
        }
        calls.clear();
        List<BulkLinkPort> open = List.copyOf(ports.values());
        ports.clear();
        for (BulkLinkPort port : open) {
            sender.dropAll(port);
            closeLink(port, "the transfer has ended on this node");
        }
        intake.close();
        memory.close();
        wake.cancel();
        snapshots.cancel();
        writes.close(this::closeFile);
        disk.whenIdle(() -> {
            try {
                publish();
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
