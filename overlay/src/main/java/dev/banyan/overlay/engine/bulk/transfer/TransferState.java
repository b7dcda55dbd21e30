package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The state that the components of one {@link TransferCore} share: chunks, links, and pending effects. */
final class TransferState {
    /** The timeout for silence on a stripe is at least this multiple of the stripe's recent interval between chunks. */
    private static final int TIMEOUT_INTERVAL_FACTOR = 3;

    private static final int INTERVAL_DECAY_DIVISOR = 8;
    /**
     * The upper limit of a measured interval between chunks. A longer interval indicates a stalled peer rather than a
     * slow link. The limit exceeds the time that the largest chunk takes at 2 Mbit/s.
     */
    private static final long INTERVAL_NANOS_MAX = 20_000_000_000L;

    /** For piped input, the header holds an upper bound of the length until the end is known. */
    TransferHeader header;

    final StreamEnd end = new StreamEnd(this);
    final CrossSitePolicy crossSite = new CrossSitePolicy(this);
    final SiteAllowance inboundAllowance = new SiteAllowance(this, true);
    final SiteAllowance outboundAllowance = new SiteAllowance(this, false);
    final SendLoad load = new SendLoad(this);
    final FreshChunks fresh = new FreshChunks(this);
    final Puller puller = new Puller(this);
    final ParallelLinks parallel = new ParallelLinks(this);
    final TransferSettings settings;
    final boolean isSource;
    final ChunkTable chunks;

    /** The digest pages that this node has. */
    final BitSet pages = new BitSet();

    final BulkPeers links = new BulkPeers();
    /** The peers that were disconnected for corrupt chunks or protocol violations; used only as a last resort. */
    final TreeSet<NodeId> faultyPeers = new TreeSet<>();
    /** The chunks to request again after a corrupt copy or a failed request, each with the link that failed. */
    final TreeMap<Integer, Integer> chunksToRetry = new TreeMap<>();

    Counters counters = new Counters();
    private final Effects<TransferEffect> effects = new Effects<>();

    /** The one link that pushes the chunks of each stripe; null where there is none. */
    @Nullable
    BulkPeer[] upstreams;

    private @Nullable BitSet[] stripeChunks;
    /** When each stripe's silence timeout last restarted, for example because of a chunk or a new upstream. */
    long[] lastActiveNanos;
    /** When the upstream of each stripe last delivered a chunk; {@link Long#MIN_VALUE} before the first. */
    long[] lastArrivalNanos;
    /** The longest recent interval between the chunks of each stripe. It decays as shorter ones are measured. */
    private long[] chunkIntervalNanos;
    /**
     * The highest stripe count so far. The window is derived from this count, and therefore does not shrink when a new plan has
     * fewer stripes.
     */
    private int stripeCountMax;
    /** The planned parent of each stripe; empty until a plan arrives. */
    List<Optional<NodeId>> plannedParents = List.of();

    boolean pureRelay;

    /**
     * Whether the partial file from before a restart is still being checked. Meanwhile, this node sends no have-map,
     * and no data is accepted or offered.
     */
    boolean recovering;

    /** Whether this node can forward chunks to other members: it accepts children, and others can connect to it. */
    boolean canRelay = true;

    /**
     * An odd number that differs between members. {@link Puller} hashes chunk indexes by multiplying them by this
     * number, so that members pull equally rare chunks in different orders.
     */
    long salt = 1;

    /** Whether the transfer has ended on this node, and its links are closed. */
    boolean over;

    long nowNanos;

    TransferState(TransferHeader header, TransferSettings settings, boolean isSource) {
        this.header = header;
        this.settings = settings;
        this.isSource = isSource;
        this.chunks = new ChunkTable(header);
        this.upstreams = new BulkPeer[header.stripes()];
        this.stripeChunks = new BitSet[header.stripes()];
        this.lastActiveNanos = new long[header.stripes()];
        this.lastArrivalNanos = noArrivals(header.stripes());
        this.chunkIntervalNanos = new long[header.stripes()];
        this.stripeCountMax = header.stripes();
    }

    /** Sets the number of stripes. If the number changes, every stripe loses its upstream. */
    void setStripeCount(int stripes) {
        if (stripes == upstreams.length) {
            return;
        }
        upstreams = new BulkPeer[stripes];
        stripeChunks = new BitSet[stripes];
        lastActiveNanos = new long[stripes];
        lastArrivalNanos = noArrivals(stripes);
        long longest = longestIntervalNanos();
        chunkIntervalNanos = new long[stripes];
        Arrays.fill(chunkIntervalNanos, longest);
        stripeCountMax = Math.max(stripeCountMax, stripes);
        chunks.setStripeCount(stripes);
    }

    private static long[] noArrivals(int stripes) {
        long[] nanos = new long[stripes];
        Arrays.fill(nanos, Long.MIN_VALUE);
        return nanos;
    }

    void setExactLength(TransferHeader exact) {
        header = exact;
        Arrays.fill(stripeChunks, null);
        chunks.setExactLength(exact);
        chunksToRetry.tailMap(exact.chunkCount(), true).clear();
        links.values().forEach(link -> link.truncateTo(exact.chunkCount()));
        puller.recomputeWanted();
    }

    /** Whether this node has stored all chunks and holds all pages, so that it can serve the whole file. */
    boolean isComplete() {
        return !pureRelay && end.isKnown() && chunks.allStored() && pages.cardinality() == header.pageCount();
    }

    int stripeCount() {
        return upstreams.length;
    }

    int stripeOf(int index) {
        return index % upstreams.length;
    }

    /** Returns the stripes whose upstream is this link. */
    StripeSet stripesFrom(BulkPeer link) {
        long stripes = 0;
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            if (upstreams[stripe] == link) {
                stripes |= 1L << stripe;
            }
        }
        return stripes == 0 ? StripeSet.NONE : new StripeSet(upstreams.length, stripes);
    }

    boolean isUpstream(BulkPeer link) {
        for (BulkPeer upstream : upstreams) {
            if (upstream == link) {
                return true;
            }
        }
        return false;
    }

    boolean hasUpstream() {
        for (BulkPeer upstream : upstreams) {
            if (upstream != null) {
                return true;
            }
        }
        return false;
    }

    void recordUpstreamArrival(int stripe) {
        long interval = Math.min(INTERVAL_NANOS_MAX, nowNanos - lastActiveNanos[stripe]);
        chunkIntervalNanos[stripe] =
                Math.max(interval, chunkIntervalNanos[stripe] - chunkIntervalNanos[stripe] / INTERVAL_DECAY_DIVISOR);
        lastActiveNanos[stripe] = nowNanos;
        lastArrivalNanos[stripe] = nowNanos;
    }

    /**
     * Returns the timeout for silence on a stripe. It is at least {@code minNanos}, and grows with the interval
     * between chunks to allow for slow links and large chunks.
     */
    long silenceTimeoutNanos(int stripe, long minNanos) {
        // Before its first chunk, a stripe uses the longest interval of the others.
        long interval = chunkIntervalNanos[stripe] == 0 ? longestIntervalNanos() : chunkIntervalNanos[stripe];
        return Math.max(minNanos, TIMEOUT_INTERVAL_FACTOR * interval);
    }

    /** Returns the longest timeout of all stripes, and at least {@code minNanos}. */
    long silenceTimeoutNanos(long minNanos) {
        return Math.max(minNanos, TIMEOUT_INTERVAL_FACTOR * longestIntervalNanos());
    }

    private long longestIntervalNanos() {
        long longest = 0;
        for (long interval : chunkIntervalNanos) {
            longest = Math.max(longest, interval);
        }
        return longest;
    }

    /**
     * Restarts the silence timeout of each stripe whose upstream is this link. Called when the peer has sent a digest
     * page, or has had too little credit to send a chunk.
     */
    void restartSilenceTimeout(BulkPeer link) {
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            if (upstreams[stripe] == link) {
                lastActiveNanos[stripe] = nowNanos;
            }
        }
    }

    /** Returns a new set with those of the given chunks that belong to the stripe. */
    BitSet ofStripe(BitSet chunkSet, int stripe) {
        BitSet subset = (BitSet) chunkSet.clone();
        subset.and(stripeChunks(stripe));
        return subset;
    }

    /** Returns a new set with those of the given chunks that belong to any of the stripes. */
    BitSet ofStripes(BitSet chunkSet, StripeSet stripes) {
        BitSet subset = new BitSet();
        for (int stripe = 0; stripe < stripeCount(); stripe++) {
            if (stripes.has(stripe)) {
                subset.or(stripeChunks(stripe));
            }
        }
        subset.and(chunkSet);
        return subset;
    }

    /** Returns the total size in bytes of the chunks that this node lacks in the given stripes. */
    long lackingBytes(StripeSet stripes) {
        long count = 0;
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            count += stripes.has(stripe) ? chunks.lackingCountOf(stripe) : 0;
        }
        return bytesOf(count, last -> stripes.has(last) && chunks.lacks(last));
    }

    /**
     * Returns the total size in bytes of a set of {@code count} chunks. {@code includesChunk} tests whether a chunk
     * index is in the set; it is called only for the file's last chunk, which may be short.
     */
    long bytesOf(long count, IntPredicate includesChunk) {
        int last = header.chunkCount() - 1;
        return count > 0 && includesChunk.test(last)
                ? (count - 1) * header.chunkBytes() + header.chunkLength(last)
                : count * header.chunkBytes();
    }

    /** Returns the number of chunks of the stripe that the peer is known to have. */
    int peerChunkCount(BulkPeer link, int stripe) {
        return link.offeredCount(stripeChunks(stripe));
    }

    /** Returns the number of chunks of the stripe that this node has verified. */
    int ownChunkCount(int stripe) {
        return ofStripe(chunks.verified(), stripe).cardinality();
    }

    private BitSet stripeChunks(int stripe) {
        BitSet cached = stripeChunks[stripe];
        if (cached == null) {
            cached = new BitSet(header.chunkCount());
            for (int index = stripe; index < header.chunkCount(); index += upstreams.length) {
                cached.set(index);
            }
            stripeChunks[stripe] = cached;
        }
        return cached;
    }

    static final class Counters {
        long sentBytes;
        long receivedBytes;
        long duplicateBytes;
        long strayBytes;
        long rejectedChunks;
        long protocolErrors;
        long requestedChunks;
        long expiredRequests;
        long upstreamChanges;

        TransferStats snapshot() {
            return new TransferStats(
                    sentBytes,
                    receivedBytes,
                    duplicateBytes,
                    strayBytes,
                    rejectedChunks,
                    protocolErrors,
                    requestedChunks,
                    expiredRequests,
                    upstreamChanges);
        }
    }

    void emit(TransferEffect effect) {
        effects.add(effect);
    }

    void send(BulkPeer link, BulkFrame frame) {
        effects.add(new TransferEffect.SendFrame(link.number, frame));
    }

    List<TransferEffect> takeEffects() {
        return effects.take();
    }

    /**
     * Returns the window in bytes. It grows with chunk sizes above 1 MiB. It holds at least four chunks, and at least two per
     * stripe, so that each upstream's share has room for a chunk.
     */
    long windowBytes() {
        long scaled = Math.min(settings.windowBytes() * (header.chunkBytes() >> 20), settings.largeWindowBytesMax());
        return Math.max(
                Math.max(settings.windowBytes(), scaled), Math.max(4L, 2L * stripeCountMax) * header.chunkBytes());
    }

    /** Returns the bytes of the window that are neither occupied nor reserved for credit or pulls. */
    long freeWindowBytes() {
        long free = windowBytes() - chunks.unstoredBytes();
        for (BulkPeer link : links.values()) {
            free -= link.creditBytes() + (long) link.pulls.outstanding.size() * header.chunkBytes();
        }
        return free;
    }

    /** Sends a have-map. A pure relay lists the chunks that it does not want, instead of those that it has. */
    void sendHaveMap(BulkPeer link) {
        BitSet map = (BitSet) chunks.verified().clone();
        if (pureRelay) {
            map.set(0, header.chunkCount());
            link.wantedFromPeer.clear();
            link.wantedFromPeer.or(wantedFrom(link));
            map.andNot(link.wantedFromPeer);
        }
        link.unreported.clear();
        end.sendTo(link);
        send(
                link,
                new BulkFrame.HaveMap(
                        header.bitmap(header.chunkCount(), map),
                        header.bitmap(header.pageCount(), pages),
                        header.isPlanned()));
    }

    /**
     * Returns the number of pages that are computed and sent ahead of the chunks. The setting {@code pages-ahead}
     * counts pages of the maximum size. If this transfer has smaller pages, the number is scaled up to cover as many
     * chunks.
     */
    int pagesAhead() {
        return settings.pagesAhead() * (TransferHeader.CHUNKS_PER_PAGE_MAX / header.chunksPerPage());
    }

    /** Sends the pages from {@code first} to {@code end}, exclusive, that this node has and the peer lacks. */
    void sendPages(BulkPeer link, int first, int end) {
        BitSet peerPages = link.peerPages;
        for (int page = peerPages.nextClearBit(first); page < end; page = peerPages.nextClearBit(page + 1)) {
            if (pages.get(page)) {
                peerPages.set(page);
                emit(new TransferEffect.SendPage(link.number, page));
            }
        }
    }

    /**
     * Sends a chunk to the peer. This consumes credit that the peer has granted, unless the peer has pulled the chunk.
     */
    void sendChunk(BulkPeer link, int index) {
        int bytes = header.chunkLength(index);
        boolean isPulled = !link.pullQueue.isEmpty() && link.pullQueue.remove(index) != null;
        load.beforeSend(link);
        link.downstream.markSending(index, isPulled ? 0 : bytes);
        link.peerHas.set(index);
        link.unreported.clear(index);
        fresh.markHeldBy(link, index);
        counters.sentBytes += bytes;
        emit(new TransferEffect.SendChunk(link.number, index));
    }

    boolean servesPullsOf(BulkPeer link) {
        return link.canExchangePulls
                && header.kind().sendsChunks()
                && (isSource ? fresh.allowsPulls(link) : canRelay && !pureRelay);
    }

    /**
     * Whether the peer is a source that can {@linkplain FreshChunks deal} chunks to this node, and so needs credit even
     * if it is not an upstream.
     */
    boolean isDealingSource(BulkPeer link) {
        return link.toSource
                && link.isPulling()
                && canRelay
                && !puller.stripes().isEmpty();
    }

    boolean isAwaitedByPeer(int index) {
        for (BulkPeer link : links.values()) {
            if (link.downstream.needs(index) || (link.isPulling() && !pureRelay && link.pullQueue.containsKey(index))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the chunks that this pure relay wants from the peer: those that the relay lacks and that another downstream
     * peer needs.
     */
    BitSet wantedFrom(BulkPeer link) {
        BitSet wanted = chunks.lacking();
        wanted.and(neededByDownstreams(link));
        return wanted;
    }

    /**
     * Returns the chunks that downstream peers other than {@code excluded} lack in the stripes that this node pushes to
     * them.
     */
    BitSet neededByDownstreams(@Nullable BulkPeer excluded) {
        BitSet needed = new BitSet();
        for (BulkPeer link : links.values()) {
            if (link != excluded && link.haveMapReceived && link.downstream.isPushing()) {
                BitSet lacking = (BitSet)
                        link.downstream.ofPushedStripes(header.chunkCount()).clone();
                lacking.andNot(link.peerHas);
                needed.or(lacking);
            }
        }
        return needed;
    }

    void closeLink(BulkPeer link, TransferEffect.CloseCause cause, String reason) {
        emit(new TransferEffect.CloseLink(link.number, cause, reason));
        if (cause.isPeersFault()) {
            faultyPeers.add(link.peer);
        }
        removeLink(link);
    }

    void closeForProtocolError(BulkPeer link, String reason) {
        counters.protocolErrors++;
        closeLink(link, TransferEffect.CloseCause.PROTOCOL_ERROR, "protocol error from " + link.peer + ": " + reason);
    }

    /** Removes a link, and queues its outstanding requests for a retry. */
    void removeLink(BulkPeer link) {
        links.remove(link.number);
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            if (upstreams[stripe] == link) {
                upstreams[stripe] = null;
            }
        }
        requeueRequests(link);
        fresh.onLinkClosed(link);
        puller.recomputeWanted();
    }

    /**
     * Instructs a peer to stop sending and to return its unused credit. Its outstanding requests are queued for a
     * retry.
     */
    void stopPeer(BulkPeer link) {
        link.unconfirmedStops++;
        requeueRequests(link);
        send(link, new BulkFrame.Upstream(StripeSet.NONE));
    }

    /**
     * Stops a peer, so that its credit can be granted to other peers. Does nothing if the peer is an upstream or a
     * dealing source, or has yet to confirm an earlier stop.
     */
    void reclaimCredit(@Nullable BulkPeer link) {
        if (link != null && !isUpstream(link) && !isDealingSource(link) && link.unconfirmedStops == 0) {
            stopPeer(link);
        }
    }

    private void requeueRequests(BulkPeer link) {
        List<Integer> indexes = new ArrayList<>();
        chunks.requests().forEach((index, request) -> {
            if (request.link() == link.number) {
                indexes.add(index);
            }
        });
        for (int index : indexes) {
            chunks.cancelRequest(index);
            chunksToRetry.put(index, link.number);
        }
    }
}
