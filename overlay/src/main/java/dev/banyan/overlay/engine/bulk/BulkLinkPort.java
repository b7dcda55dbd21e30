package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CpuDemand;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.net.actor.Releasable;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * This node's end of one bulk link, a connection that carries a transfer's chunks. The {@link LinkListener} callbacks run on the link's
 * event loop, and turn the link's events into messages to the {@link TransferActor}. The other methods run in that actor.
 */
final class BulkLinkPort implements LinkListener {
    /** The approximate memory of a queued control frame, which counts towards {@link TransferActor#inboxLimitBytes}. */
    static final int CONTROL_COST_BYTES = 256;

    /**
     * The minimum chunk size for spreading links over all event loops. At this size, encrypting a chunk costs far more than a hand-off
     * between threads.
     */
    private static final int SPREAD_CHUNK_BYTES_MIN = 512 << 10;

    /** The minimum number of loops for spreading links. With fewer, no CPU is idle, so hand-offs only cost time. */
    private static final int SPREAD_LOOPS_MIN = 3;

    private final TransferActor actor;
    private final EventLoop loop;
    private final boolean runsOnTransferLoop;
    private final NodeId peer;
    private final LinkRole role;
    private final Deque<ChunkSender.QueuedChunk> outbox = new ArrayDeque<>();
    private final ChunkSender.CurrentSend currentSend = new ChunkSender.CurrentSend();
    private final ChunkFragments fragments;
    private final Optional<Site> remoteSite;
    private final CompressionHandshake compression;
    private final List<Pacer> pacers;
    private boolean acceptsFragments;
    /** The bytes of received frames that wait in the actor's mailbox. */
    private final AtomicLong inboxBytes = new AtomicLong();

    /** The load of the link's event loop; null if the link runs on the transfer's loop. */
    private @Nullable LoopLoad loopLoad;

    private int number = -1;
    private @Nullable Link link;

    BulkLinkPort(TransferActor actor, NodeId peer, LinkRole role, Optional<Site> remoteSite) {
        TransferActor.Wiring wiring = actor.wiring;
        this.remoteSite = remoteSite;
        this.actor = actor;
        EventLoopGroup loops = wiring.loop().parent();
        boolean spreadsOverLoops = actor.header().chunkBytes() >= SPREAD_CHUNK_BYTES_MIN
                && StreamSupport.stream(loops.spliterator(), false).count() >= SPREAD_LOOPS_MIN;
        this.loop = spreadsOverLoops ? loops.next() : wiring.loop();
        this.runsOnTransferLoop = loop.equals(wiring.loop());
        this.peer = peer;
        this.role = role;
        this.fragments = new ChunkFragments(wiring.allocator(), actor.header().chunkBytes());
        this.compression = new CompressionHandshake(wiring.settings().patch(), actor.disk);
        Stream<Pacer> limits =
                actor.file.isAtSource() ? Stream.of(wiring.limit(), wiring.sourceLimit()) : Stream.of(wiring.limit());
        this.pacers = Stream.concat(limits, remoteSite.map(_ -> wiring.crossSiteLimit()).stream())
                .toList();
    }

    /**
     * Returns the transfer's event loop if its chunks are small, which avoids hand-offs between threads. Links that carry
     * large chunks are spread over all loops if the node has enough, so that several processors encrypt and copy them.
     */
    @Override
    public Optional<EventLoop> loop() {
        return Optional.of(loop);
    }

    @Override
    public List<Pacer> pacers() {
        return pacers;
    }

    @Override
    public int weight() {
        return actor.header().bandwidthWeight();
    }

    @Override
    public void opened(Link openedLink) {
        loopLoad = runsOnTransferLoop ? null : new LoopLoad(System.nanoTime(), CpuDemand.ofCurrentThread()::nanos);
        actor.tell(new TransferEvent.LinkOpened(this, openedLink));
    }

    /** Whether the link runs on a different event loop from the transfer, and that loop is CPU-bound. */
    boolean isCpuBound() {
        return loopLoad != null && loopLoad.isCpuBound(System.nanoTime());
    }

    @Override
    public void received(Link fromLink, Frame frame) {
        if (!fragments.isPartOfFragmentedChunk(frame)) {
            onCompleteFrame(fromLink, frame);
        } else if (fragments.hasRoomFor(frame)) {
            Frame whole = fragments.add(frame);
            if (whole != null) {
                onCompleteFrame(fromLink, whole);
            }
        } else {
            frame.release();
            failAsMalformed(fromLink, "the fragments of a chunk exceed the chunk size");
        }
    }

    private void onCompleteFrame(Link fromLink, Frame frame) {
        if (!BulkCodec.supportsFrameType(frame.type())) {
            frame.release();
            fromLink.countIgnoredMessage();
            return;
        }
        ByteBuf payload = frame.payload();
        switch (actor.codec.decode(frame)) {
            case DecodedFrame.Chunk chunk -> onChunk(fromLink, chunk, payload);
            case DecodedFrame.Signal signal -> {
                payload.release();
                post(fromLink, CONTROL_COST_BYTES, new TransferEvent.ControlReceived(this, signal));
            }
            case DecodedFrame.Page page ->
                post(fromLink, page.bytes(), new TransferEvent.PageReceived(this, page, payload));
            case DecodedFrame.Malformed malformed -> {
                payload.release();
                failAsMalformed(fromLink, malformed.reason());
            }
        }
    }

    private void onChunk(Link fromLink, DecodedFrame.Chunk chunk, ByteBuf payload) {
        if (chunk.compressed() && compression.localSupport() != CompressionSupport.YES) {
            payload.release();
            failAsMalformed(fromLink, "chunk " + chunk.index() + " is compressed without agreement");
        } else {
            post(fromLink, chunk.bytes(), new TransferEvent.ChunkReceived(this, chunk, payload));
        }
    }

    /** Sends a frame to the actor, unless the link has used up its share of the mailbox. */
    private void post(Link fromLink, int costBytes, TransferEvent frame) {
        long queuedBytes = inboxBytes.get() + costBytes;
        if (queuedBytes <= actor.inboxLimitBytes) {
            inboxBytes.addAndGet(costBytes);
            actor.tell(frame);
            return;
        }
        if (frame instanceof Releasable releasable) {
            releasable.release();
        }
        failAsMalformed(fromLink, queuedBytes + " unprocessed bytes exceed the credit of the link");
    }

    /** Records that the actor has taken a frame of this cost from its mailbox. */
    void frameTaken(int costBytes) {
        inboxBytes.addAndGet(-costBytes);
    }

    /** Records the capabilities that a control frame reveals. */
    void recordCapabilities(DecodedFrame.Control control) {
        compression.recordPeerSupport(control.compression());
        // Fragments have no flag of their own: a peer that supports pulls also accepts them.
        acceptsFragments |= control.frame() instanceof BulkFrame.HaveMap map && map.supportsPulls();
    }

    private void failAsMalformed(Link fromLink, String reason) {
        actor.meter.countMalformedFrame();
        fromLink.closeWithError(
                LinkReason.MALFORMED_FRAME, "bulk link of " + actor.header().id() + ": " + reason);
    }

    @Override
    public void drained(Link fromLink) {
        actor.tell(new TransferEvent.LinkDrained(this));
    }

    @Override
    public void suspected(Link fromLink) {
        actor.tell(new TransferEvent.LinkSuspected(this, true));
    }

    @Override
    public void recovered(Link fromLink) {
        actor.tell(new TransferEvent.LinkSuspected(this, false));
    }

    @Override
    public void closed(LinkEnd end) {
        fragments.close();
        actor.tell(new TransferEvent.LinkClosed(this, end));
    }

    NodeId peer() {
        return peer;
    }

    boolean isCrossSite() {
        return remoteSite.isPresent();
    }

    Optional<Site> remoteSite() {
        return remoteSite;
    }

    CompressionHandshake compression() {
        return compression;
    }

    /** The lowest rate limit of the {@link #pacers}; {@link Long#MAX_VALUE} if there is none. */
    long limitBitsPerSecond() {
        long lowest = Long.MAX_VALUE;
        for (Pacer pacer : pacers) {
            long rate = pacer.rate();
            lowest = rate > 0 ? Math.min(lowest, rate) : lowest;
        }
        return lowest;
    }

    LinkRole role() {
        return role;
    }

    /** The number by which the core identifies the link; -1 until the link has opened. */
    int number() {
        return number;
    }

    /** Returns the link. Call only after it has opened. */
    Link link() {
        return Objects.requireNonNull(link);
    }

    void markOpened(int newNumber, Link openedLink) {
        number = newNumber;
        link = openedLink;
    }

    /**
     * Returns the outgoing chunks that wait to be read from disk or for the link to become writable, in sending order.
     * The core bounds their number.
     */
    Deque<ChunkSender.QueuedChunk> outbox() {
        return outbox;
    }

    ChunkSender.CurrentSend currentSend() {
        return currentSend;
    }

    boolean acceptsFragments() {
        return acceptsFragments;
    }
}
