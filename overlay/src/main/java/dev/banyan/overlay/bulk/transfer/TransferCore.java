package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One file at one node, as a pure state machine: takes the chunks of each stripe from one upstream neighbour, relays each as soon as
 * it is verified, and pulls what nobody pushes. Have-maps decide what is sent; trees only say who the neighbours are.
 *
 * <p>Each thing that the core is told is a method. It takes the monotonic time, which never decreases, and returns what the shell must do,
 * in order. The first should be {@link #tick}. The shell numbers the links, never twice the same number in one transfer.
 *
 * <p>Single-threaded. Bad input of peers closes their link and is counted; input that contradicts an earlier effect (verifying a chunk that
 * was not given) is a fault of the shell and throws.
 */
public final class TransferCore {
    /** Something to tell a core, kept until what was told before is done with. */
    @FunctionalInterface
    public interface Call {
        /** Passes one input to the core and returns its effects. */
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
    private final SpareCapacity spare;
    private final AccessMeter meter;
    private final EarlyPages earlyPages;
    private final PageMaker pageMaker;
    private final PureRelay relay;
    private final ProgressNotifier news;
    private final Completion completion;
    private final HoldBack holdBack;
    private final LocalCopy copy;
    private boolean batching;

    private TransferCore(
            TransferHeader header, TransferSettings settings, boolean isSource, Optional<NodeId> learntFrom) {
        state = new TransferState(header, settings, isSource);
        frames = new BulkFrameHandler(state);
        upstreams = new UpstreamChoice(state, learntFrom);
        holdBack = new HoldBack(state);
        credit = new Credit(state, holdBack);
        endGame = new EndGame(state);
        repairs = new Repairs(state, credit, upstreams, endGame, holdBack);
        pusher = new Pusher(state);
        spare = new SpareCapacity(state);
        meter = new AccessMeter(state);
        intake = new Intake(state, repairs, meter);
        earlyPages = new EarlyPages(state);
        pageMaker = new PageMaker(state, earlyPages);
        relay = new PureRelay(state);
        news = new ProgressNotifier(state);
        completion = new Completion(state);
        copy = new LocalCopy(state, intake, pusher, endGame, holdBack, relay, pageMaker, news);
    }

    /** The core of the node that has the file. */
    public static TransferCore source(TransferHeader header, TransferSettings settings) {
        return new TransferCore(header, settings, true, Optional.empty());
    }

    /**
     * The core of a node that is to get the file and does not know yet what an earlier life left of it. Links may open, but
     * nothing is told or taken on them before {@link #recovered} (or {@link #storeFailed}).
     *
     * @param learntFrom the neighbour who announced the transfer
     */
    public static TransferCore recovering(
            TransferHeader header, TransferSettings settings, Optional<NodeId> learntFrom) {
        return recovering(header, settings, learntFrom, 1);
    }

    /**
     * As {@link #recovering(TransferHeader, TransferSettings, Optional)}, as one of many recipients.
     *
     * @param recipients an estimate of their number; the more, the longer this node waits before it turns to the source against the plan
     */
    public static TransferCore recovering(
            TransferHeader header, TransferSettings settings, Optional<NodeId> learntFrom, int recipients) {
        TransferCore core = new TransferCore(header, settings, false, learntFrom);
        core.upstreams.recipients(recipients);
        core.state.recovering = true;
        return core;
    }

    /** Sets the initial value of {@link #crossSiteLimited}, before the first input, and returns this core. */
    public TransferCore withCrossSiteLimit(long bitsPerSecond) {
        state.inbound.limit(bitsPerSecond);
        state.outbound.limit(bitsPerSecond);
        return this;
    }

    /** Sets the member that runs this core, before the first input, and returns this core. */
    public TransferCore on(Member self) {
        state.relays = self.slots() > 0 && self.id().isDialable();
        state.salt = self.id().digest() * 0x9E3779B97F4A7C15L | 1;
        return this;
    }

    // ---- what the shell asks

    /** The transfer's header; of a stream another one once its end is known. */
    public TransferHeader header() {
        return state.header;
    }

    /** How far this node is. */
    public MemberState memberState() {
        return copy.memberState();
    }

    /** Whether nothing is done any more: the transfer was cancelled, or this is the source and has failed. */
    public boolean isOver() {
        return state.over;
    }

    /** Whether this node waits for chunks that it has not received yet. */
    public boolean lacksChunks() {
        return state.chunks.lacksAny();
    }

    /** Whether this node waits for the chunk and has not received it yet. */
    public boolean lacks(int index) {
        return state.chunks.lacks(index);
    }

    /** Bytes of the file that can be read from its begin on without a gap. */
    public long bytesFromBegin() {
        int chunks = state.chunks.storedFromBegin();
        return Math.min(state.header.fileBytes(), (long) chunks * state.header.chunkBytes());
    }

    /** Whether the file is a stream whose end is not known. */
    public boolean isGrowing() {
        return !state.end.isKnown();
    }

    /** Size of the file; of a stream whose end is not known, how far it reaches at this node or a neighbour. */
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

    /** Whether a neighbour is yet to get the chunk from this node, as far as that is known now. */
    public boolean isOwed(int index) {
        return state.isOwed(index);
    }

    /** The window in force, in bytes. */
    public long windowBytes() {
        return state.windowBytes();
    }

    /** Whether this node is a source whose relays have fallen behind, and that has sent as many further copies as it may. */
    public boolean isAtCopiesCap() {
        return state.fresh.isCapped();
    }

    /** What was counted so far. */
    public TransferStats stats() {
        return state.counters.snapshot();
    }

    /** When the core wants a {@link #tick} at the latest, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        if (state.over) {
            return TreeProtocol.NEVER;
        }
        long wake = Math.min(Math.min(news.nextWakeNanos(), repairs.nextWakeNanos()), pusher.nextWakeNanos());
        wake = Math.min(wake, Math.min(upstreams.nextWakeNanos(), meter.nextWakeNanos()));
        wake = Math.min(wake, Math.min(state.inbound.nextWakeNanos(), state.outbound.nextWakeNanos()));
        wake = Math.min(wake, Math.min(state.load.nextWakeNanos(), state.puller.nextWakeNanos()));
        wake = state.recovering ? wake : Math.min(wake, spare.nextWakeNanos());
        return Math.min(wake, Math.min(holdBack.nextWakeNanos(), endGame.nextWakeNanos()));
    }

    /** The moment of {@link #nextWakeNanos} has come (or an earlier one). */
    public List<TransferEffect> tick(long nowNanos) {
        state.nowNanos = nowNanos;
        return update();
    }

    /**
     * Passes one input of a batch, and returns only its immediate effects. The shell ends the batch with {@link #tick} as soon as no further input is
     * ready. What to send, grant and report is then decided once for all of them.
     */
    public List<TransferEffect> batch(long nowNanos, Call call) {
        batching = true;
        try {
            return call.on(this, nowNanos);
        } finally {
            batching = false;
        }
    }

    // ---- links

    /**
     * A bulk link to a neighbour is open.
     *
     * @param role what the peer is to this node, in the group's tree or by the plan of a stripe
     */
    public List<TransferEffect> linkOpened(long nowNanos, int link, NodeId peer, LinkRole role) {
        return linkOpened(nowNanos, link, peer, role, false);
    }

    /** As {@link #linkOpened(long, int, NodeId, LinkRole)}. A {@code remote} peer is in another site, and is used only as planned or as a last resort. */
    public List<TransferEffect> linkOpened(long nowNanos, int link, NodeId peer, LinkRole role, boolean remote) {
        state.nowNanos = nowNanos;
        BulkPeer opened = new BulkPeer(link, peer, role);
        opened.remote = remote;
        opened.toSource = peer.equals(state.header.source());
        if (state.over) {
            state.emit(new TransferEffect.CloseLink(
                    link, TransferEffect.CloseCause.TRANSFER_OVER, "the transfer has ended on this node"));
        } else if (!LinkLimits.admit(state, opened)) {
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
            state.sendMap(link);
        }
    }

    /** A link is gone; nothing more comes from it. */
    public List<TransferEffect> linkClosed(long nowNanos, int link) {
        return onLink(nowNanos, link, state::remove);
    }

    /** Nothing has come over the link for longer than a healthy link is ever silent; or bytes come again. */
    public List<TransferEffect> linkSuspected(long nowNanos, int link, boolean suspected) {
        return onLink(nowNanos, link, open -> {
            open.suspected = suspected;
            state.puller.reconsider();
        });
    }

    /**
     * The positive response to a CheckPath effect.
     *
     * @param byLoss whether packet loss is the limit, so that more connections would carry more
     */
    public List<TransferEffect> pathLimited(long nowNanos, int link, boolean byLoss) {
        return onLink(nowNanos, link, open -> {
            open.load.limitedHistory |= 1;
            if (byLoss) {
                state.parallel.lossLimited(open);
            }
        });
    }

    /** A frame came over a link. */
    public List<TransferEffect> frameReceived(long nowNanos, int link, BulkFrame frame) {
        return onLink(nowNanos, link, open -> frames.read(open, frame));
    }

    /** The chunk of a SendChunk effect has left this process (or the link is gone). */
    public List<TransferEffect> sendDone(long nowNanos, int link, int index) {
        return onLink(nowNanos, link, open -> {
            if (open.downstream.sent(index)) {
                sent(open, state.header.chunkLength(index));
            }
        });
    }

    private void sent(BulkPeer link, int wireBytes) {
        link.sentNanos = state.nowNanos;
        link.load.sent(state.nowNanos);
        meter.sent(wireBytes);
    }

    /**
     * As {@link #sendDone}, for a compressed chunk. Measured rates count its bytes on the wire.
     *
     * @param linksSlow false if chunks may have waited for the CPU, so that the rate is only a lower bound of the uplink's
     */
    public List<TransferEffect> compressedSendDone(
            long nowNanos, int link, int index, int wireBytes, boolean linksSlow) {
        return onLink(nowNanos, link, open -> {
            if (open.downstream.sent(index)) {
                sent(open, wireBytes);
                state.outbound.refund(open, state.header.chunkLength(index) - wireBytes);
                open.keptUp |= !linksSlow;
            }
        });
    }

    /** The chunk of a SendChunk effect could not be read from the file; nothing of it was sent. */
    public List<TransferEffect> sendFailed(long nowNanos, int link, int index, String reason) {
        state.nowNanos = nowNanos;
        BulkPeer open = state.links.get(link);
        if (open != null && open.downstream.isSendingPulled(index)) {
            state.send(open, new BulkFrame.Decline(List.of(index)));
        }
        if (open != null && open.downstream.notSent(index)) {
            state.counters.sentBytes -= state.header.chunkLength(index);
            open.peerHas.clear(index);
            if (state.chunks.isVerified(index)) {
                open.downstream.add(index);
            }
        }
        copy.unusable(reason);
        return update();
    }

    private List<TransferEffect> onLink(long nowNanos, int link, Consumer<BulkPeer> action) {
        state.nowNanos = nowNanos;
        BulkPeer open = state.links.get(link);
        if (open != null) {
            action.accept(open);
        }
        return update();
    }

    /**
     * Who is to push each stripe to this node, as the group's root has planned it; replaces an earlier plan. A hint.
     *
     * @param parents one for each stripe; empty where the plan names none
     */
    public List<TransferEffect> planned(long nowNanos, List<Optional<NodeId>> parents) {
        state.nowNanos = nowNanos;
        state.parallel.planned(parents);
        upstreams.planned(state.parallel.parents());
        return update();
    }

    /** Sets the limit on the traffic of this node's site with other sites; 0, the initial value, for none. */
    public List<TransferEffect> crossSiteLimited(long nowNanos, long bitsPerSecond) {
        state.nowNanos = nowNanos;
        withCrossSiteLimit(bitsPerSecond);
        credit.limitChanged();
        return update();
    }

    /** The response to a SlotWanted effect. */
    public List<TransferEffect> slotGranted(long nowNanos, boolean inbound, SiteSlot slot) {
        state.nowNanos = nowNanos;
        (inbound ? state.inbound : state.outbound).granted(slot);
        return update();
    }

    // ---- pages and chunks that come

    /**
     * A digest page came over a link; answered by KeepPage or Drop.
     *
     * @param handle by which the effects speak of its bytes
     */
    public List<TransferEffect> pageReceived(long nowNanos, int link, int page, int bytes, long handle) {
        state.nowNanos = nowNanos;
        if (intake.page(link, page, bytes, handle)) {
            holdBack.progressed();
        }
        return update();
    }

    /**
     * A chunk came over a link; answered by Verify or Drop.
     *
     * @param handle by which the effects speak of its bytes
     */
    public List<TransferEffect> chunkReceived(long nowNanos, int link, int index, int bytes, long handle) {
        return chunkReceived(nowNanos, link, index, bytes, bytes, handle);
    }

    /** The same for a chunk that may be compressed. Credit counts its plain {@code bytes}, measured rates its {@code wireBytes}. */
    public List<TransferEffect> chunkReceived(
            long nowNanos, int link, int index, int bytes, int wireBytes, long handle) {
        state.nowNanos = nowNanos;
        if (intake.chunk(link, index, bytes, wireBytes, handle)) {
            holdBack.progressed();
        }
        return update();
    }

    /** The chunk given to Verify has the digest that its page says. */
    public List<TransferEffect> chunkVerified(long nowNanos, int index) {
        state.nowNanos = nowNanos;
        copy.verified(index);
        return update();
    }

    /** The chunk given to Verify has another digest; the shell has dropped its bytes. */
    public List<TransferEffect> chunkRejected(long nowNanos, int index) {
        state.nowNanos = nowNanos;
        copy.rejected(index);
        return update();
    }

    /** A verified chunk is in the file. */
    public List<TransferEffect> chunkStored(long nowNanos, int index) {
        state.nowNanos = nowNanos;
        copy.stored(index);
        return update();
    }

    // ---- the file

    /**
     * What the node has in its temporary file from an earlier life is known; the first word on the file to a core made by
     * {@link #recovering}.
     *
     * @param storedChunks chunks whose digests were checked just now
     * @param pages digest pages held; among them those of all stored chunks
     */
    public List<TransferEffect> recovered(long nowNanos, Bitmap storedChunks, Bitmap pages) {
        state.nowNanos = nowNanos;
        copy.recovered(storedChunks, pages);
        return update();
    }

    /**
     * Chunks may be on disk, in an unfinished copy or in the file that already has the name. The shell compares them as their digest pages
     * come; until then the core keeps neighbours from sending them.
     *
     * @param chunks replaces the set told before; may still contain chunks that were found
     */
    public List<TransferEffect> mayHave(long nowNanos, Bitmap chunks) {
        state.nowNanos = nowNanos;
        copy.mayHave(chunks);
        return update();
    }

    /**
     * The shell looks for chunks in an earlier version of the file, and needs pages of digests for that.
     *
     * @param count of the first ones
     */
    public List<TransferEffect> pagesWanted(long nowNanos, int count) {
        state.nowNanos = nowNanos;
        earlyPages.want(count);
        return update();
    }

    /**
     * Chunks are in the file that an earlier transfer left there: their digests were checked just now, with pages of this one. Those that
     * have come meanwhile are ignored.
     */
    public List<TransferEffect> chunksFound(long nowNanos, Bitmap chunks) {
        state.nowNanos = nowNanos;
        copy.found(chunks);
        return update();
    }

    /** The file cannot be written (disk full, no permission): this node will not have the file. */
    public List<TransferEffect> storeFailed(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.lose(reason);
        return update();
    }

    /** The digest of the file is right, and the file has its name. */
    public List<TransferEffect> finished(long nowNanos) {
        state.nowNanos = nowNanos;
        copy.ended(new MemberState.Verified());
        return update();
    }

    /** The Finish effect failed: wrong file digest, or the file could not be synced or renamed. */
    public List<TransferEffect> finishFailed(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.ended(new MemberState.Failed(reason));
        return update();
    }

    /** Source only: the page asked for by MakePage is made and held. */
    public List<TransferEffect> pageReady(long nowNanos, int page) {
        state.nowNanos = nowNanos;
        copy.pageMade(page);
        return update();
    }

    /**
     * Source only: the stream has ended. To be told before the page of a last chunk that is shorter than others is ready.
     *
     * @throws IllegalArgumentException if that cannot be
     */
    public List<TransferEffect> streamEnded(long nowNanos, BulkFrame.End end) {
        state.nowNanos = nowNanos;
        if (!state.over) {
            state.end.heard(end).ifPresent(reason -> {
                throw new IllegalArgumentException(state.header.id() + ": " + reason);
            });
        }
        return update();
    }

    /** Source only: the file cannot be read or has changed; the transfer cannot be completed from here. */
    public List<TransferEffect> sourceFailed(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.failSource(reason);
        return update();
    }

    /** The transfer is over for this node: all links are closed and nothing more is done. */
    public List<TransferEffect> cancelled(long nowNanos, String reason) {
        state.nowNanos = nowNanos;
        copy.cancel(reason);
        return update();
    }

    // ---- what follows from it

    private List<TransferEffect> update() {
        if (!state.over && !state.recovering && !batching) {
            state.end.update();
            repairs.expire();
            relay.update();
            if (state.parallel.update()) {
                upstreams.planned(state.parallel.parents());
            }
            state.puller.chooseStripes(holdBack.isActive() || earlyPages.isWaiting());
            upstreams.update();
            holdBack.update();
            repairs.update();
            credit.update();
            state.puller.update(credit);
            earlyPages.update();
            pusher.update();
            state.fresh.update();
            spare.update();
            state.load.update();
            meter.update();
            pageMaker.update();
            copy.finishIfComplete();
            news.update();
            completion.update();
        }
        return state.takeEffects();
    }
}
