package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state machine, without I/O, of one transfer on one node. Its <em>shell</em> is the caller, which performs the I/O. The core
 * receives each stripe from one upstream, relays each chunk as soon as it is verified, and requests the chunks that no neighbour
 * pushes.
 *
 * <p>Have-maps determine which chunks are sent. The group's tree and the plan only determine the neighbours.
 *
 * <p>Each input is a method that takes the monotonic time, which never decreases, and returns the effects that the
 * shell must execute in order. The first input should be {@link #tick}. The shell numbers the links, and never reuses a
 * number within a transfer.
 *
 * <p>Single-threaded. Invalid input from a peer closes its link and is counted. Input that contradicts an earlier
 * effect, such as the verification of a chunk that was never received, is a bug in the shell and throws an exception.
 */
public final class TransferCore {
    /** An input to a core, which the shell can queue until the effects of the previous input have been executed. */
    @FunctionalInterface
    public interface Call {
        List<TransferEffect> on(TransferCore core, long nowNanos);
    }

    final TransferState state;
    private final BulkFrameHandler frames;
    private final UpstreamChoice upstreams;
    private final Credit credit;
    private final EndGame endGame;
    private final Repairs repairs;
    private final Intake intake;
    private final Pusher pusher;
    private final LowPrioritySender lowPrioritySender;
    private final AccessMeter meter;
    private final EarlyPages earlyPages;
    private final PageScheduler pageScheduler;
    private final PureRelay relay;
    private final ProgressNotifier notifier;
    private final CompletedLinkCloser linkCloser;
    private final HoldBack holdBack;
    private final LocalCopy copy;
    private final TransferHeader announcedHeader;
    private final Optional<NodeId> learntFrom;
    private int recipients;
    private long crossSiteLimitBitsPerSecond;
    private boolean batching;

    private TransferCore(
            TransferHeader header, TransferSettings settings, boolean isSource, Optional<NodeId> learntFrom) {
        this.announcedHeader = header;
        this.learntFrom = learntFrom;
        state = new TransferState(header, settings, isSource);
        frames = new BulkFrameHandler(state);
        upstreams = new UpstreamChoice(state, learntFrom);
        holdBack = new HoldBack(state);
        credit = new Credit(state, holdBack);
        endGame = new EndGame(state);
        repairs = new Repairs(state, credit, upstreams, endGame, holdBack);
        pusher = new Pusher(state);
        lowPrioritySender = new LowPrioritySender(state);
        meter = new AccessMeter(state);
        intake = new Intake(state, repairs, meter);
        earlyPages = new EarlyPages(state);
        pageScheduler = new PageScheduler(state, earlyPages);
        relay = new PureRelay(state);
        notifier = new ProgressNotifier(state);
        linkCloser = new CompletedLinkCloser(state);
        copy = new LocalCopy(state, intake, pusher, endGame, holdBack, relay, pageScheduler, notifier);
    }

    public static TransferCore source(TransferHeader header, TransferSettings settings) {
        return new TransferCore(header, settings, true, Optional.empty());
    }

    /**
     * Creates the core of a recipient that has not yet checked for a partial copy from before a restart. Links may
     * open, but no have-map is sent and no data is accepted before {@link #recovered} or {@link #storeFailed}.
     *
     * @param learntFrom the neighbour that announced the transfer
     * @param recipients the estimated number of recipients. With more recipients, a stripe must stall for longer before
     *     this node bypasses the planned parent and takes the stripe directly from the source
     */
    public static TransferCore recovering(
            TransferHeader header, TransferSettings settings, Optional<NodeId> learntFrom, int recipients) {
        TransferCore core = new TransferCore(header, settings, false, learntFrom);
        core.recipients = recipients;
        core.upstreams.setGracePeriodsForRecipients(recipients);
        core.state.recovering = true;
        return core;
    }

    /**
     * Sets the initial {@linkplain #setCrossSiteLimit cross-site limit} before the first input, and returns this core.
     */
    public TransferCore withCrossSiteLimit(long bitsPerSecond) {
        crossSiteLimitBitsPerSecond = bitsPerSecond;
        state.inboundAllowance.setLimit(bitsPerSecond);
        state.outboundAllowance.setLimit(bitsPerSecond);
        return this;
    }

    /** Sets the member that runs this core, before the first input, and returns this core. */
    public TransferCore on(Member self) {
        state.canRelay = self.slots() > 0 && self.id().isDialable();
        state.salt = self.id().digest() * 0x9E3779B97F4A7C15L | 1;
        return this;
    }

    /**
     * Creates the core that replaces this one after an internal error. It has the same parameters and continues the
     * counters, but knows no link, plan or chunk.
     */
    public TransferCore successor() {
        TransferCore next = state.isSource
                ? source(announcedHeader, state.settings)
                : recovering(announcedHeader, state.settings, learntFrom, recipients);
        next.state.canRelay = state.canRelay;
        next.state.salt = state.salt;
        next.state.counters = state.counters;
        return next.withCrossSiteLimit(crossSiteLimitBitsPerSecond);
    }

    // ---- queries

    /** Returns the header, which states an upper bound of the length until the end of piped input is known. */
    public TransferHeader header() {
        return state.header;
    }

    public MemberState memberState() {
        return copy.memberState();
    }

    /** Whether the core has stopped, because the transfer was cancelled or this node is the source and has failed. */
    public boolean isOver() {
        return state.over;
    }

    public boolean lacksChunks() {
        return state.chunks.lacksAny();
    }

    public boolean lacks(int index) {
        return state.chunks.lacks(index);
    }

    /** Returns the length of the contiguous stored prefix of the file, in bytes. */
    public long storedPrefixBytes() {
        int chunks = state.chunks.storedPrefixCount();
        return Math.min(state.header.fileBytes(), (long) chunks * state.header.chunkBytes());
    }

    /** Whether the content is piped input whose end is not known yet. */
    public boolean isLengthUnknown() {
        return !state.end.isKnown();
    }

    /**
     * Returns the size of the file. For piped input of unknown length, returns the end offset of the highest chunk that this
     * node or a neighbour has.
     */
    public long knownBytes() {
        if (state.end.isKnown()) {
            return state.header.fileBytes();
        }
        int chunks = state.chunks.verified().length();
        for (BulkPeer link : state.links.values()) {
            chunks = link.pureRelay ? chunks : Math.max(chunks, link.peerHas.length());
        }
        return (long) chunks * state.header.chunkBytes();
    }

    /** Whether the chunk still has to be sent to a neighbour. */
    public boolean isAwaitedByPeer(int index) {
        return state.isAwaitedByPeer(index);
    }

    /**
     * Returns the size of the window in bytes. The configured window is enlarged for chunks above 1 MiB, and as needed to hold at
     * least four chunks and two per stripe.
     */
    public long windowBytes() {
        return state.windowBytes();
    }

    /**
     * Whether this node is a source that deals (sends each new chunk to any available relay), and serves no more pulls
     * because it has sent {@code max-source-copies} copies of the content.
     */
    public boolean isAtCopiesLimit() {
        return state.fresh.isAtCopiesLimit();
    }

    public TransferStats stats() {
        return state.counters.snapshot();
    }

    /** Returns the deadline for the next {@link #tick}, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        if (state.over) {
            return TreeProtocol.NEVER;
        }
        long wake = Math.min(Math.min(notifier.nextWakeNanos(), repairs.nextWakeNanos()), pusher.nextWakeNanos());
        wake = Math.min(wake, Math.min(upstreams.nextWakeNanos(), meter.nextWakeNanos()));
        wake = Math.min(
                wake, Math.min(state.inboundAllowance.nextWakeNanos(), state.outboundAllowance.nextWakeNanos()));
        wake = Math.min(wake, Math.min(state.load.nextWakeNanos(), state.puller.nextWakeNanos()));
        wake = state.recovering ? wake : Math.min(wake, lowPrioritySender.nextWakeNanos());
        return Math.min(wake, Math.min(holdBack.nextWakeNanos(), endGame.nextWakeNanos()));
    }

    /** Advances the time and performs the work that is due. It may be called before {@link #nextWakeNanos}. */
    public List<TransferEffect> tick(long nowNanos) {
        state.nowNanos = nowNanos;
        return update();
    }

    /**
     * Passes one input of a batch, and returns only its immediate effects. The shell ends the batch with {@link #tick}
     * as soon as no further input is waiting. The core then decides once for the whole batch what to send, how much
     * credit to grant and what to report.
     */
    public List<TransferEffect> batch(long nowNanos, Call call) {
        batching = true;
        upstreams.backlog.recordBatchInput(nowNanos);
        try {
            return call.on(this, nowNanos);
        } finally {
            batching = false;
        }
    }

    // ---- links

    /**
     * Reports that a link to a neighbour has opened.
     *
     * @param role the peer's role. It is {@link LinkRole#PARENT} if this node opened the link. If the peer opened it,
     *     the role is the result of {@code GroupCore.roleOnBulkLink}
     * @param remote whether the peer is in another site
     */
    public List<TransferEffect> linkOpened(long nowNanos, int link, NodeId peer, LinkRole role, boolean remote) {
        state.nowNanos = nowNanos;
        BulkPeer opened = new BulkPeer(link, peer, role);
        opened.remote = remote;
        opened.toSource = peer.equals(state.header.source());
        if (state.over) {
            state.emit(new TransferEffect.CloseLink(
                    link, TransferEffect.CloseCause.TRANSFER_OVER, "the transfer has ended on this node"));
        } else if (!LinkLimits.admits(state, opened)) {
            state.emit(new TransferEffect.CloseLink(
                    link,
                    TransferEffect.CloseCause.TOO_MANY_LINKS,
                    "this node has reached its limit of " + LinkLimits.limitFor(state, opened)
                            + " links for the transfer (banyan.bulk.link-limit)"));
        } else {
            open(opened);
        }
        return update();
    }

    private void open(BulkPeer link) {
        if (!state.links.add(link)) {
            throw new IllegalStateException("link " + link.number + " of " + state.header.id() + " opened twice");
        }
        if (state.pureRelay) {
            state.send(link, new BulkFrame.PureRelay());
        }
        if (!state.recovering) {
            state.sendHaveMap(link);
        }
    }

    /** Reports that a link has closed and will deliver no more input. */
    public List<TransferEffect> linkClosed(long nowNanos, int link) {
        return applyToLink(nowNanos, link, state::removeLink);
    }

    /** Reports whether the peer is suspected of having failed, because it has been silent for {@code suspect-after}. */
    public List<TransferEffect> linkSuspected(long nowNanos, int link, boolean suspected) {
        return applyToLink(nowNanos, link, peerLink -> {
            peerLink.suspected = suspected;
            state.puller.recomputeWanted();
        });
    }

    /**
     * Reports, in response to {@link TransferEffect.CheckPath}, that the link's unsent chunks are held up by the
     * network or by a rate limit.
     *
     * @param byLoss whether packet loss limits the rate, so that additional connections would increase it
     */
    public List<TransferEffect> pathLimited(long nowNanos, int link, boolean byLoss) {
        return applyToLink(nowNanos, link, peerLink -> {
            peerLink.load.pathLimitedHistory |= 1;
            if (byLoss) {
                state.parallel.recordLossLimit(peerLink);
            }
        });
    }

    public List<TransferEffect> frameReceived(long nowNanos, int link, BulkFrame frame) {
        return applyToLink(nowNanos, link, peerLink -> frames.handle(peerLink, frame));
    }

    /**
     * Reports that the chunk of a {@link TransferEffect.SendChunk} has left this process, or that its link has closed.
     */
    public List<TransferEffect> sendDone(long nowNanos, int link, int index) {
        return applyToLink(nowNanos, link, peerLink -> {
            if (peerLink.downstream.finishSending(index)) {
                recordSent(peerLink, state.header.chunkLength(index));
            }
        });
    }

    private void recordSent(BulkPeer link, int wireBytes) {
        link.lastSentNanos = state.nowNanos;
        link.load.recordChunkSent(state.nowNanos);
        meter.recordSent(wireBytes);
    }

    /**
     * As {@link #sendDone}, for a compressed chunk. Measured rates count its bytes on the wire.
     *
     * @param linksSlow whether the links are slower than the compression. If false, chunks may have waited for the CPU,
     *     so the measured rate is only a lower bound of the uplink's rate
     */
    public List<TransferEffect> compressedSendDone(
            long nowNanos, int link, int index, int wireBytes, boolean linksSlow) {
        return applyToLink(nowNanos, link, peerLink -> {
            if (peerLink.downstream.finishSending(index)) {
                recordSent(peerLink, wireBytes);
                state.outboundAllowance.refund(peerLink, state.header.chunkLength(index) - wireBytes);
                peerLink.uplinkKeptUp |= !linksSlow;
            }
        });
    }

    /**
     * Reports that the chunk of a {@link TransferEffect.SendChunk} could not be read from the file. No part of it was
     * sent. A recipient then becomes a pure relay, and a source fails.
     */
    public List<TransferEffect> sendFailed(long nowNanos, int link, int index, String reason) {
        state.nowNanos = nowNanos;
        BulkPeer peerLink = state.links.get(link);
        if (peerLink != null && peerLink.downstream.isSendingPulled(index)) {
            state.send(peerLink, new BulkFrame.Decline(List.of(index)));
        }
        if (peerLink != null && peerLink.downstream.revertSending(index)) {
            state.counters.sentBytes -= state.header.chunkLength(index);
            peerLink.peerHas.clear(index);
            if (state.chunks.isVerified(index)) {
                peerLink.downstream.enqueue(index);
            }
        }
        copy.onFileUnusable(reason);
        return update();
    }

    private List<TransferEffect> applyToLink(long nowNanos, int link, Consumer<BulkPeer> action) {
        state.nowNanos = nowNanos;
        BulkPeer peerLink = state.links.get(link);
        if (peerLink != null) {
            action.accept(peerLink);
        }
        return update();
    }

    /**
     * Sets the parents that the root's plan assigns to this node, and replaces any earlier plan. The core may still
     * choose other upstreams.
     *
     * @param parents one for each stripe; empty where the plan names none
     */
    public List<TransferEffect> setPlannedParents(long nowNanos, List<Optional<NodeId>> parents) {
        state.nowNanos = nowNanos;
        state.parallel.setPlannedParents(parents);
        upstreams.applyPlan(state.parallel.parents());
        return update();
    }

    /**
     * Sets the rate limit on the traffic between this node's site and other sites. The initial value is 0, which means
     * no limit.
     */
    public List<TransferEffect> setCrossSiteLimit(long nowNanos, long bitsPerSecond) {
        state.nowNanos = nowNanos;
        withCrossSiteLimit(bitsPerSecond);
        credit.limitChanged();
        return update();
    }

    /** Reports the cross-site time slot that was granted in response to {@link TransferEffect.SlotWanted}. */
    public List<TransferEffect> slotGranted(long nowNanos, boolean inbound, SiteSlot slot) {
        state.nowNanos = nowNanos;
        (inbound ? state.inboundAllowance : state.outboundAllowance).addSlot(slot);
        return update();
    }

    // ---- incoming pages and chunks

    /**
     * Reports a digest page from a peer. The core responds with {@link TransferEffect.KeepPage} or {@link
     * TransferEffect.Drop}.
     *
     * @param handle identifies the page's bytes in the effects
     */
    public List<TransferEffect> pageReceived(long nowNanos, int link, int page, int bytes, long handle) {
        state.nowNanos = nowNanos;
        if (intake.acceptPage(link, page, bytes, handle)) {
            holdBack.restartTimeout();
        }
        return update();
    }

    /**
     * Reports a chunk from a peer. The core responds with {@link TransferEffect.Verify} or {@link TransferEffect.Drop}.
     *
     * @param handle identifies the chunk's bytes in the effects
     */
    public List<TransferEffect> chunkReceived(long nowNanos, int link, int index, int bytes, long handle) {
        return chunkReceived(nowNanos, link, index, bytes, bytes, handle);
    }

    /**
     * Reports a chunk that may be compressed. Its uncompressed size, {@code bytes}, counts against the link's credit.
     * Measured rates use {@code wireBytes}.
     */
    public List<TransferEffect> chunkReceived(
            long nowNanos, int link, int index, int bytes, int wireBytes, long handle) {
        state.nowNanos = nowNanos;
        if (intake.acceptChunk(link, index, bytes, wireBytes, handle)) {
            holdBack.restartTimeout();
        }
        return update();
    }

    /** Reports that the chunk of a {@link TransferEffect.Verify} matches the digest in its page. */
    public List<TransferEffect> chunkVerified(long nowNanos, int index) {
        state.nowNanos = nowNanos;
        copy.onChunkVerified(index);
        return update();
    }

    /**
     * Reports that the chunk of a {@link TransferEffect.Verify} does not match its digest. The shell has released its
     * bytes.
     */
    public List<TransferEffect> chunkRejected(long nowNanos, int index) {
        state.nowNanos = nowNanos;
        copy.onChunkRejected(index);
        return update();
    }

    /** Reports that a verified chunk has been written to the file. */
    public List<TransferEffect> chunkStored(long nowNanos, int index) {
        state.nowNanos = nowNanos;
        copy.onChunkStored(index);
        return update();
    }

    // ---- the file

    /**
     * Reports what is already stored, as in a partial copy from before a restart. This is the first input about the
     * file for a core created by {@link #recovering}.
     *
     * @param storedChunks the chunks that have just been verified against their digests
     * @param pages the available digest pages, which include those of all stored chunks
     */
    public List<TransferEffect> recovered(long nowNanos, Bitmap storedChunks, Bitmap pages) {
        state.nowNanos = nowNanos;
        copy.recovered(storedChunks, pages);
        return update();
    }

    /**
     * Reports chunks that local data might supply, such as a partial copy or an existing file at the target. The shell
     * compares them with their digests as the digest pages arrive. Until then, the core keeps neighbours from sending
     * these chunks, unless the comparison makes no progress for {@code compare-patience}.
     *
     * @param chunks replaces the previous set; may still contain chunks that were reported through {@link #chunksFound}
     */
    public List<TransferEffect> holdBackChunks(long nowNanos, Bitmap chunks) {
        state.nowNanos = nowNanos;
        copy.holdBackChunks(chunks);
        return update();
    }

    /** Requests the first {@code count} digest pages early, for the shell's search of a previous version. */
    public List<TransferEffect> requestPagesEarly(long nowNanos, int count) {
        state.nowNanos = nowNanos;
        earlyPages.setLocallyWantedCount(count);
        return update();
    }

    /**
     * Reports chunks that were found locally, verified against this transfer's digest pages and stored. Chunks that
     * have meanwhile been received from a peer are ignored.
     */
    public List<TransferEffect> chunksFound(long nowNanos, Bitmap chunks) {
        state.nowNanos = nowNanos;
        copy.onChunksFound(chunks);
        return update();
    }

    /** Reports that the copy cannot be stored or is damaged. A recipient fails, but continues as a pure relay. */
    public List<TransferEffect> storeFailed(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.abandon(reason);
        return update();
    }

    /**
     * Reports that {@link TransferEffect.Finish} succeeded: the file's digest is valid, and the file has its final
     * name.
     */
    public List<TransferEffect> finished(long nowNanos) {
        state.nowNanos = nowNanos;
        copy.recordResult(new MemberState.Verified());
        return update();
    }

    /**
     * Reports that {@link TransferEffect.Finish} failed: the file's digest is wrong, or the file could not be synced or
     * renamed.
     */
    public List<TransferEffect> finishFailed(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.recordResult(new MemberState.Failed(reason));
        return update();
    }

    /** Source only: reports that the page of a {@link TransferEffect.MakePage} has been computed and can be sent. */
    public List<TransferEffect> pageReady(long nowNanos, int page) {
        state.nowNanos = nowNanos;
        copy.pageComputed(page);
        return update();
    }

    /**
     * Reports the end of piped input, on the source or to a {@link #successor}. If the last chunk is short, call this
     * before {@link #pageReady} for its page, or before {@link #recovered}.
     *
     * @throws IllegalArgumentException if the end contradicts the header or earlier input
     */
    public List<TransferEffect> streamEnded(long nowNanos, BulkFrame.End end) {
        state.nowNanos = nowNanos;
        if (!state.over) {
            state.end.applyEndFrame(end).ifPresent(reason -> {
                throw new IllegalArgumentException(state.header.id() + ": " + reason);
            });
        }
        return update();
    }

    /** Source only: reports that the file cannot be read or has changed, which ends the transfer on this node. */
    public List<TransferEffect> sourceFailed(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.failSource(reason);
        return update();
    }

    /** Ends the transfer on this node: closes all links and stops the core. */
    public List<TransferEffect> cancelled(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.cancel(reason);
        return update();
    }

    // ---- decisions after each input

    private List<TransferEffect> update() {
        if (!batching) {
            upstreams.backlog.batchEnded(state.nowNanos);
        }
        if (!state.over && !state.recovering && !batching) {
            state.end.sendToAllPeers();
            repairs.expireRequests();
            relay.update();
            if (state.parallel.update()) {
                upstreams.applyPlan(state.parallel.parents());
            }
            state.puller.chooseStripes(holdBack.isActive() || earlyPages.isWaiting());
            upstreams.update();
            holdBack.update();
            repairs.update();
            credit.update();
            state.puller.update(credit);
            earlyPages.update();
            pusher.update();
            state.fresh.startDealingIfRelayLags();
            lowPrioritySender.update();
            state.load.update();
            meter.update();
            pageScheduler.update();
            copy.commitIfComplete();
            notifier.update();
            linkCloser.update();
        }
        return state.takeEffects();
    }
}
