package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.DirectoryStore;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.actor.LoopActor;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.actor.RestartPolicy;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that owns one transfer on one node: its {@link TransferCore}, its links, its credit and its timers. It runs
 * on the transfer's event loop; only file I/O and hashing run on the disk pool. The public methods may be called from
 * any thread and do not block. The loop and the pool must keep running until {@link TransferListener#ended}.
 *
 * <p>An internal error ends the current {@link TransferRun}, and closes its links. After a back-off, a new run resumes
 * from the open file, the digest pages and the {@link Checkpoint}.
 *
 * <p>The actor stops when it is cancelled, or at the limit of its restarts. On the source, it also stops if the content
 * cannot be read or has changed. A complete file does not stop the actor, which continues to serve its peers.
 */
public final class TransferActor extends LoopActor<TransferCommand> {
    private static final Logger LOG = LoggerFactory.getLogger(TransferActor.class);

    /**
     * The dependencies of an actor.
     *
     * @param loop an event loop of the link service, on which the transfer runs
     * @param hot the memory budget for caching recently verified or read chunks
     * @param nanoClock monotonic time
     * @param limit limits this node's send rate for this transfer; changed by {@link TransferActor#limit}
     * @param sourceLimit limits the combined send rate of all transfers whose source is this node
     * @param crossSiteLimit limits this node's combined send rate to other sites
     * @param allocator allocates the buffers for chunks that are read from files
     * @param opener opens the temporary files of recipients
     * @param budget decides whether the disk has room for a copy, and finds content that the node already stores
     * @param listener receives the transfer's events, on {@code loop}
     */
    public record Wiring(
            NodeActors actors,
            RestartPolicy restarts,
            EventLoop loop,
            DiskPool disk,
            HotBudget hot,
            BulkSettings settings,
            LongSupplier nanoClock,
            Pacer limit,
            Pacer sourceLimit,
            Pacer crossSiteLimit,
            ByteBufAllocator allocator,
            FileOpener opener,
            PartialCopyCleaner cleaner,
            DiskBudget budget,
            DirectoryStore directories,
            TransferListener listener) {}

    final Wiring wiring;
    final TransferFile file;
    final DiskQueue disk;
    final Pages pages;
    final BulkCodec codec;
    final TransferMeter meter = new TransferMeter();
    final Checkpoint checkpoint = new Checkpoint();
    final ProgressPublisher progress;

    /** The maximum number of received bytes per link that may wait in the mailbox. */
    final long inboxLimitBytes;

    private final TransferSampler sampler;
    private final Consumer<TransferRun> opening;

    /** The latest run. During a back-off it is over, and so releases what it is given. */
    private volatile TransferRun run;

    private volatile boolean cancelRequested;
    private boolean endedInOrder;
    private boolean keepsPartialCopy;

    /** @param opening the first step of each run, which depends on this node's part in the transfer */
    TransferActor(Wiring wiring, TransferCore core, TransferFile file, Consumer<TransferRun> opening) {
        super(wiring.loop(), wiring.restarts());
        this.wiring = wiring;
        this.file = file;
        this.opening = opening;
        boolean isSmall = core.header().fileBytes() <= TransferHeader.SMALL_BYTES_MAX;
        disk = new DiskQueue(isSmall ? wiring.disk().forSmallContent() : wiring.disk(), wiring.loop(), this::tell);
        pages = new Pages(core.header());
        codec = new BulkCodec(core.header());
        // The limit must exceed the window, because a peer may send a whole window while the event loop is busy.
        inboxLimitBytes = Math.max(BulkSettings.INBOX_BYTES, 2 * core.windowBytes());
        run = new TransferRun(this, core, Optional.of(wiring.listener().patchSupplier()));
        progress = new ProgressPublisher(this);
        sampler = new TransferSampler(this);
    }

    /** Returns the transfer's current header, which is replaced when piped input ends. */
    public TransferHeader header() {
        return run.header();
    }

    /**
     * Creates the listener for one bulk link. The peer's role is {@link LinkRole#PARENT} if this node dials.
     *
     * @param remoteSite the peer's site; empty if it is this node's
     */
    public LinkListener linkListener(NodeId peer, LinkRole role, Optional<Site> remoteSite) {
        return new BulkLinkPort(this, peer, role, remoteSite);
    }

    /** Changes this node's send limit for the transfer; 0 for no limit. */
    public void limit(long bitsPerSecond) {
        wiring.limit().rate(bitsPerSecond);
    }

    /** Returns the last periodic snapshot with updated byte counts, which include the chunks sent since then. */
    public TransferSnapshot snapshotWithCurrentCounts() {
        return progress.snapshotWithCurrentCounts();
    }

    /**
     * Ends the transfer on this node, also during a back-off, and closes its links.
     *
     * @param keepsPartial whether an unfinished copy stays on disk for a later transfer to resume
     */
    public void cancel(String reason, boolean keepsPartial) {
        cancelRequested = true;
        tell(new TransferEvent.Cancelled(reason, keepsPartial));
    }

    /** Whether {@link #cancel} was called. The actor may still be closing its file, or committing a complete copy. */
    public boolean isEnding() {
        return cancelRequested;
    }

    TransferRun run() {
        return run;
    }

    /** Creates a timer whose action runs as a message of this actor. */
    Alarm newAlarm(Runnable action) {
        TransferEvent due = new TransferEvent.TaskDue(action);
        return new Alarm(wiring.loop(), wiring.nanoClock(), () -> tell(due));
    }

    @Override
    protected void onStart(ActorContext<?> context) {
        if (!run.isOver()) {
            beginRun();
            return;
        }
        // The disk tasks of the failed run may still store chunks, or commit the copy.
        disk.whenIdle(() -> {
            run = new TransferRun(this, run.core.successor(), Optional.empty());
            beginRun();
        });
    }

    private void beginRun() {
        checkpoint.retained().forEach(this::onMessage);
        if (!checkpoint.isCopyAbandoned()) {
            opening.accept(run);
        }
        run.input(TransferCore::tick);
    }

    @Override
    protected void onMessage(TransferCommand message) {
        BulkLinkPorts links = run.links;
        // Cases are tested in order, so the most frequent come first.
        switch (message) {
            case TransferEvent.ChunkReceived(var port, var chunk, var bytes) -> links.receivedChunk(port, chunk, bytes);
            case TransferEvent.BatchEnded _ -> run.endBatch();
            case TransferEvent.ControlReceived(var port, var frame) -> links.receivedControl(port, frame);
            case TransferEvent.DiskTaskEnded ended -> disk.complete(ended.callback());
            case TransferEvent.LinkDrained(var port) -> run.sender.sendWhileWritable(port);
            case TransferEvent.TaskDue(var task) -> task.run();
            case TransferEvent.PageReceived(var port, var page, var bytes) -> links.receivedPage(port, page, bytes);
            case TransferEvent.ChunkProduced(var index, var digests) -> chunkProduced(index, digests);
            case TransferEvent.LinkOpened(var port, var link) -> links.opened(port, link);
            case TransferEvent.LinkSuspected(var port, var suspected) ->
                run.input((core, now) -> core.linkSuspected(now, port.number(), suspected));
            case TransferEvent.LinkClosed(var port, var end) -> links.closed(port, end);
            case TransferCommand.CloseLinks(var peer, var reason) -> links.closeLinksTo(peer, reason);
            case TransferCommand.GrantSlot(var inbound, var slot) -> {
                sampler.slotGranted(inbound, slot);
                run.input((core, now) -> core.slotGranted(now, inbound, slot));
            }
            case TransferCommand.Sample(var service, var result) -> sampler.sample(service, result);
            case TransferCommand.SetPlannedParents(var parents) ->
                retain(message, (core, now) -> core.setPlannedParents(now, parents));
            case TransferCommand.SetCrossSiteLimit(var limit) ->
                retain(message, (core, now) -> core.setCrossSiteLimit(now, limit));
            case TransferEvent.PipedInputEnded(var end) -> retain(message, (core, now) -> core.streamEnded(now, end));
            case TransferEvent.CopyAbandoned(var reason) ->
                retain(message, (core, now) -> core.storeFailed(now, reason));
            case TransferEvent.SourceFailed(var reason, var keepsPartial) -> {
                keepsPartialCopy = keepsPartial;
                retain(message, (core, now) -> core.sourceFailed(now, reason));
            }
            case TransferEvent.DownloadCommitted _ -> {
                checkpoint.retain(message);
                progress.report(new MemberState.Verified());
            }
            case TransferEvent.Cancelled(var reason, var keepsPartial) -> {
                keepsPartialCopy |= keepsPartial;
                end();
                run.input((core, now) -> core.cancelled(now, reason));
            }
        }
        run.limitBatch();
    }

    /** Passes a message to the core, and to the cores of later runs. */
    private void retain(TransferCommand message, TransferCore.Call call) {
        checkpoint.retain(message);
        run.input(call);
    }

    /** Adds the chunk's digest page. In piped input and in a download, each page covers one chunk. */
    private void chunkProduced(int index, byte[] digests) {
        pages.hold(index, pages.encode(index, digests));
        if (header().isOpen()) {
            meter.countVerifiedFromNetwork(wiring.nanoClock().getAsLong(), header().chunkLength(index));
        }
        run.effects.notifyIfPageProduced();
        progress.publishSoon();
    }

    @Override
    protected void onMessageDuringBackoff(TransferCommand message) {
        onMessage(message);
    }

    @Override
    protected void onFailure(Throwable cause) {
        LOG.error("transfer {} was interrupted on this node by an internal error", header().id(), cause);
        disk.whenIdle(() -> {});
        run.close();
    }

    /** Stops the actor because the transfer was cancelled, or its core has ended and has reported why. */
    void end() {
        endedInOrder = true;
        stop();
    }

    @Override
    protected void onStop(Optional<Throwable> lastFailure) {
        try {
            run.close();
            progress.cancelScheduledSnapshot();
            if (!endedInOrder) {
                // Without a failure, the ActorSystem has terminated.
                keepsPartialCopy |= lastFailure.isEmpty();
                String reason =
                        lastFailure.map(cause -> "internal error: " + cause).orElse("the node is stopping");
                LOG.warn("transfer {} ends on this node: {}", header().id(), reason);
                progress.report(new MemberState.Failed(reason));
            }
        } finally {
            run.writes.whenWritten(this::closeFile);
            disk.whenIdle(this::reportEnd);
        }
    }

    private void reportEnd() {
        try {
            progress.publishSnapshot();
        } finally {
            wiring.listener().ended();
        }
    }

    /** Closes the file on the disk pool. An unfinished copy is removed, unless a later transfer may resume it. */
    void closeFile() {
        disk.runAction(
                keepsPartialCopy ? file::closeKeepingPartialCopy : file::close,
                () -> {},
                e -> LOG.warn("transfer {}: {}", header().id(), e.getMessage()));
    }
}
