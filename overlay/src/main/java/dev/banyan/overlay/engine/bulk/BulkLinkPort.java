package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CpuDemand;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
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
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * This node's end of one bulk link, a connection that carries a transfer's chunks. The {@link LinkListener} callbacks run on the link's
 * event loop, and the accessors on the transfer's loop. Each received frame is passed to {@code TransferCore} in a separate task, so that
 * a frame never interrupts the execution of an effect.
 */
final class BulkLinkPort implements LinkListener {
    /** For a peer in another site: that site, and the rate limiter that all cross-site links of this node share. */
    record CrossSitePeer(Site site, Pacer limit) {}

    /** The approximate memory of a queued control frame, which counts towards {@link BulkLinkPorts#inboxLimitBytes}. */
    private static final int CONTROL_COST_BYTES = 256;

    /**
     * The minimum chunk size for spreading links over all event loops. At this size, encrypting a chunk costs far more than a hand-off
     * between threads.
     */
    private static final int SPREAD_CHUNK_BYTES_MIN = 512 << 10;

    /** The minimum number of loops for spreading links. With fewer, no CPU is idle, so hand-offs only cost time. */
    private static final int SPREAD_LOOPS_MIN = 3;

    private static final ByteBuf NO_PAYLOAD = Unpooled.EMPTY_BUFFER;

    private final BulkLinkPorts ports;
    private final CoreDriver driver;
    private final EventLoop loop;
    private final boolean runsOnTransferLoop;
    private final NodeId peer;
    private final LinkRole role;
    private final Deque<ChunkSender.QueuedChunk> outbox = new ArrayDeque<>();
    private final ChunkSender.CurrentSend currentSend = new ChunkSender.CurrentSend();
    private final ChunkFragments fragments;
    private final Optional<CrossSitePeer> crossSitePeer;
    private final CompressionHandshake compression;
    private final List<Pacer> pacers;
    private boolean acceptsFragments;
    /** The bytes of received frames that the transfer's loop has yet to process. */
    private final AtomicLong inboxBytes = new AtomicLong();

    /** The load of the link's event loop; null if the link runs on the transfer's loop. */
    private @Nullable LoopLoad loopLoad;

    private int number = -1;
    private @Nullable Link link;

    BulkLinkPort(
            BulkLinkPorts ports,
            TransferParts parts,
            NodeId peer,
            LinkRole role,
            Optional<CrossSitePeer> crossSitePeer) {
        TransferRunner.Wiring wiring = parts.wiring();
        this.crossSitePeer = crossSitePeer;
        this.ports = ports;
        this.driver = parts.driver();
        EventLoopGroup loops = wiring.loop().parent();
        boolean spreadsOverLoops = driver.header().chunkBytes() >= SPREAD_CHUNK_BYTES_MIN
                && StreamSupport.stream(loops.spliterator(), false).count() >= SPREAD_LOOPS_MIN;
        this.loop = spreadsOverLoops ? loops.next() : wiring.loop();
        this.runsOnTransferLoop = loop.equals(wiring.loop());
        this.peer = peer;
        this.role = role;
        this.fragments = new ChunkFragments(wiring.allocator(), driver.header().chunkBytes());
        this.compression = new CompressionHandshake(wiring.settings().patch(), parts.disk());
        Stream<Pacer> limits =
                parts.file().isAtSource() ? Stream.of(wiring.limit(), wiring.sourceLimit()) : Stream.of(wiring.limit());
        this.pacers = Stream.concat(limits, crossSitePeer.map(CrossSitePeer::limit).stream())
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
        return driver.header().bandwidthWeight();
    }

    @Override
    public void opened(Link openedLink) {
        loopLoad = runsOnTransferLoop ? null : new LoopLoad(System.nanoTime(), CpuDemand.ofCurrentThread()::nanos);
        driver.execute(() -> ports.opened(this, openedLink));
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
        switch (ports.codec().decode(frame)) {
            case DecodedFrame.Chunk chunk -> onChunk(fromLink, chunk, payload);
            case DecodedFrame.Control control -> postControl(fromLink, payload, () -> onControl(control));
            case DecodedFrame.Page page ->
                postToTransferLoop(fromLink, page.bytes(), payload, () -> ports.receivedPage(this, page, payload));
            case DecodedFrame.CompressionQuery _ ->
                postControl(fromLink, payload, () -> compression.answerQueryOnce(fromLink));
            case DecodedFrame.CompressionReply reply -> postControl(fromLink, payload, () -> onCompressionReply(reply));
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
            postToTransferLoop(fromLink, chunk.bytes(), payload, () -> ports.receivedChunk(this, chunk, payload));
        }
    }

    private void onControl(DecodedFrame.Control control) {
        compression.recordPeerSupport(control.compression());
        // Fragments have no flag of their own: a peer that supports pulls also accepts them.
        acceptsFragments |= control.frame() instanceof BulkFrame.HaveMap map && map.supportsPulls();
        ports.receivedControl(this, control.frame());
    }

    private void onCompressionReply(DecodedFrame.CompressionReply reply) {
        compression.recordPeerSupport(reply.support());
        ports.drained(this);
    }

    /** Releases the payload of a decoded control frame, and handles the frame on the transfer's loop. */
    private void postControl(Link fromLink, ByteBuf payload, Runnable task) {
        payload.release();
        postToTransferLoop(fromLink, CONTROL_COST_BYTES, NO_PAYLOAD, task);
    }

    private void postToTransferLoop(Link fromLink, int costBytes, ByteBuf payload, Runnable task) {
        long queuedBytes = inboxBytes.get() + costBytes;
        if (queuedBytes > ports.inboxLimitBytes()) {
            payload.release();
            failAsMalformed(fromLink, queuedBytes + " unprocessed bytes exceed the credit of the link");
            return;
        }
        inboxBytes.addAndGet(costBytes);
        driver.execute(() -> {
            inboxBytes.addAndGet(-costBytes);
            task.run();
        });
    }

    private void failAsMalformed(Link fromLink, String reason) {
        driver.execute(ports::countMalformed);
        fromLink.closeWithError(
                LinkReason.MALFORMED_FRAME, "bulk link of " + driver.header().id() + ": " + reason);
    }

    @Override
    public void drained(Link fromLink) {
        driver.executeInThisTurn(() -> ports.drained(this));
    }

    @Override
    public void suspected(Link fromLink) {
        driver.execute(() -> ports.suspected(this, true));
    }

    @Override
    public void recovered(Link fromLink) {
        driver.execute(() -> ports.suspected(this, false));
    }

    @Override
    public void closed(LinkEnd end) {
        fragments.close();
        driver.execute(() -> ports.closed(this, end));
    }

    NodeId peer() {
        return peer;
    }

    boolean isCrossSite() {
        return crossSitePeer.isPresent();
    }

    Optional<Site> remoteSite() {
        return crossSitePeer.map(CrossSitePeer::site);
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

    @Nullable
    Link link() {
        return link;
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
