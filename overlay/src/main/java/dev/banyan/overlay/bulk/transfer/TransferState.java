package dev.banyan.overlay.bulk.transfer;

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

/** What the parts of one {@link TransferCore} share: the chunks, the links, the effects of the input at hand. */
final class TransferState {
    /** Gaps between chunks that make a silence. */
    private static final int GAPS = 3;

    private static final int GAP_DECAY = 8;
    /** A longer one says less of the line than of who stood still. The largest chunk at 2 Mbit/s. */
    private static final long GAP_NANOS_MAX = 20_000_000_000L;

    /** Of a stream that counts right once its end is known. */
    TransferHeader header;

    final StreamEnd end = new StreamEnd(this);
    final SiteBorder border = new SiteBorder(this);
    final SiteAllowance inbound = new SiteAllowance(this, true);
    final SiteAllowance outbound = new SiteAllowance(this, false);
    final SendLoad load = new SendLoad(this);
    final FreshChunks fresh = new FreshChunks(this);
    final Puller puller = new Puller(this);
    final ParallelLinks parallel = new ParallelLinks(this);
    final TransferSettings settings;
    final boolean isSource;
    final ChunkTable chunks;
    final BitSet pages = new BitSet();
    final BulkPeers links = new BulkPeers();
    /** Peers that sent what was wrong: nothing is taken from them while anybody else has it. */
    final TreeSet<NodeId> atFault = new TreeSet<>();
    /** Chunks that came wrong or were asked for in vain, with the link to be tried last. */
    final TreeMap<Integer, Integer> refetch = new TreeMap<>();

    final Counters counters = new Counters();
    private final Effects<TransferEffect> effects = new Effects<>();

    /** The one link that pushes the chunks of each stripe; null where there is none. */
    @Nullable
    BulkPeer[] upstreams;

    private @Nullable BitSet[] stripeChunks;
    /** When the upstream of each stripe was last seen at work. */
    long[] activeNanos;
    /** When a chunk of each stripe last came from its upstream; {@link Long#MIN_VALUE} before the first. */
    long[] cameNanos;
    /** How long one chunk of each stripe lets wait for the next, of late: the longest, decaying with each that comes sooner. */
    private long[] gapNanos;
    /** Most stripes so far: a window does not shrink. */
    private int stripesMost;
    /** Who pushes each stripe by the plan; empty until there is one. */
    List<Optional<NodeId>> plannedParents = List.of();

    /** This node's file is lost and it only passes chunks on. */
    boolean pureRelay;

    /** What the file holds from an earlier life is not known yet: links wait for the have-map, nothing is taken or offered. */
    boolean recovering;

    /** Whether this node uploads for other members. */
    boolean relays = true;

    /** An odd number that differs between members. */
    long salt = 1;

    /** Nothing is done any more. */
    boolean over;

    long nowNanos;

    TransferState(TransferHeader header, TransferSettings settings, boolean isSource) {
        this.header = header;
        this.settings = settings;
        this.isSource = isSource;
        this.chunks = new ChunkTable(header);
        this.upstreams = new BulkPeer[header.stripes()];
        this.stripeChunks = new BitSet[header.stripes()];
        this.activeNanos = new long[header.stripes()];
        this.cameNanos = never(header.stripes());
        this.gapNanos = new long[header.stripes()];
        this.stripesMost = header.stripes();
    }

    /** Deals the chunks to so many stripes from now on; unless there were as many, none has an upstream then. */
    void deal(int stripes) {
        if (stripes == upstreams.length) {
            return;
        }
        upstreams = new BulkPeer[stripes];
        stripeChunks = new BitSet[stripes];
        activeNanos = new long[stripes];
        cameNanos = never(stripes);
        long longest = longestGapNanos();
        gapNanos = new long[stripes];
        Arrays.fill(gapNanos, longest);
        stripesMost = Math.max(stripesMost, stripes);
        chunks.deal(stripes);
    }

    private static long[] never(int stripes) {
        long[] nanos = new long[stripes];
        Arrays.fill(nanos, Long.MIN_VALUE);
        return nanos;
    }

    /** The end of the stream is known. */
    void endsAt(TransferHeader exact) {
        header = exact;
        Arrays.fill(stripeChunks, null);
        chunks.endsAt(exact);
        refetch.tailMap(exact.chunkCount(), true).clear();
        links.values().forEach(link -> link.endsAt(exact.chunkCount()));
        puller.reconsider();
    }

    /** Whether this node has all of the file, and can show and give it. */
    boolean isComplete() {
        return !pureRelay && end.isKnown() && chunks.allStored() && pages.cardinality() == header.pageCount();
    }

    /** How many stripes the chunks are dealt to, as far as this node knows. */
    int stripeCount() {
        return upstreams.length;
    }

    /** The stripe that the chunk goes by. */
    int stripeOf(int index) {
        return index % upstreams.length;
    }

    /** The stripes of which the link is the upstream. */
    StripeSet stripesFrom(BulkPeer link) {
        long stripes = 0;
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            if (upstreams[stripe] == link) {
                stripes |= 1L << stripe;
            }
        }
        return stripes == 0 ? StripeSet.NONE : new StripeSet(upstreams.length, stripes);
    }

    /** Whether the link is the upstream of any stripe. */
    boolean isUpstream(BulkPeer link) {
        for (BulkPeer upstream : upstreams) {
            if (upstream == link) {
                return true;
            }
        }
        return false;
    }

    /** Whether any stripe has an upstream. */
    boolean hasUpstream() {
        for (BulkPeer upstream : upstreams) {
            if (upstream != null) {
                return true;
            }
        }
        return false;
    }

    /** A chunk of the stripe came from its upstream. */
    void came(int stripe) {
        long gap = Math.min(GAP_NANOS_MAX, nowNanos - activeNanos[stripe]);
        gapNanos[stripe] = Math.max(gap, gapNanos[stripe] - gapNanos[stripe] / GAP_DECAY);
        activeNanos[stripe] = nowNanos;
        cameNanos[stripe] = nowNanos;
    }

    /** How long nothing may come of the stripe before that means anything: lines are slow, and chunks large. */
    long patienceNanos(int stripe, long leastNanos) {
        // Before its first chunk it is taken to be like the others.
        long gap = gapNanos[stripe] == 0 ? longestGapNanos() : gapNanos[stripe];
        return Math.max(leastNanos, GAPS * gap);
    }

    /** The longest of all stripes. */
    long patienceNanos(long leastNanos) {
        return Math.max(leastNanos, GAPS * longestGapNanos());
    }

    private long longestGapNanos() {
        long longest = 0;
        for (long gap : gapNanos) {
            longest = Math.max(longest, gap);
        }
        return longest;
    }

    /** The link shows that it works, or had no chance to. */
    void active(BulkPeer link) {
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            if (upstreams[stripe] == link) {
                activeNanos[stripe] = nowNanos;
            }
        }
    }

    /** Those of the chunks that belong to the stripe; a new set. */
    BitSet ofStripe(BitSet all, int stripe) {
        BitSet some = (BitSet) all.clone();
        some.and(stripeChunks(stripe));
        return some;
    }

    /** Those of the chunks that belong to one of the stripes; a new set. */
    BitSet ofStripes(BitSet all, StripeSet stripes) {
        BitSet some = new BitSet();
        for (int stripe = 0; stripe < stripeCount(); stripe++) {
            if (stripes.has(stripe)) {
                some.or(stripeChunks(stripe));
            }
        }
        some.and(all);
        return some;
    }

    /** The bytes of the stripes that this node lacks. */
    long lackingBytes(StripeSet stripes) {
        long count = 0;
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            count += stripes.has(stripe) ? chunks.lackingCountOf(stripe) : 0;
        }
        return bytesOf(count, last -> stripes.has(last) && chunks.lacks(last));
    }

    /** The size of some chunks, given a test of whether the file's last chunk, which may be short, is among them. */
    long bytesOf(long count, IntPredicate includes) {
        int last = header.chunkCount() - 1;
        return count > 0 && includes.test(last)
                ? (count - 1) * header.chunkBytes() + header.chunkLength(last)
                : count * header.chunkBytes();
    }

    /** How many chunks of the stripe the peer has, as far as it has told. */
    int heldBy(BulkPeer link, int stripe) {
        return link.offersOf(stripeChunks(stripe));
    }

    /** How many chunks of the stripe are verified here. */
    int held(int stripe) {
        return ofStripe(chunks.verified(), stripe).cardinality();
    }

    private BitSet stripeChunks(int stripe) {
        BitSet known = stripeChunks[stripe];
        if (known == null) {
            known = new BitSet(header.chunkCount());
            for (int index = stripe; index < header.chunkCount(); index += upstreams.length) {
                known.set(index);
            }
            stripeChunks[stripe] = known;
        }
        return known;
    }

    /** Running totals behind {@link TransferStats}. */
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

    /** The window of this transfer; never below four chunks and two for each stripe, so that one link's share holds one. */
    long windowBytes() {
        return Math.max(settings.windowBytes(), Math.max(4L, 2L * stripesMost) * header.chunkBytes());
    }

    /** Bytes of the window that are neither filled nor promised to a link. */
    long freeBytes() {
        long free = windowBytes() - chunks.unstoredBytes();
        for (BulkPeer link : links.values()) {
            free -= link.creditBytes() + (long) link.pulls.outstanding.size() * header.chunkBytes();
        }
        return free;
    }

    /** Tells the peer what it need not send and, unless this node is a pure relay, what it can have. */
    void sendMap(BulkPeer link) {
        BitSet map = (BitSet) chunks.verified().clone();
        if (pureRelay) {
            map.set(0, header.chunkCount());
            link.wanted.clear();
            link.wanted.or(wantedFrom(link));
            map.andNot(link.wanted);
        }
        link.news.clear();
        end.tell(link);
        send(
                link,
                new BulkFrame.HaveMap(
                        header.bitmap(header.chunkCount(), map),
                        header.bitmap(header.pageCount(), pages),
                        header.isPlanned()));
    }

    /** {@code pages-ahead} in pages of this transfer: those with fewer digests go as many chunks ahead as full ones. */
    int pagesAhead() {
        return settings.pagesAhead() * (TransferHeader.CHUNKS_PER_PAGE_MAX / header.chunksPerPage());
    }

    /** Sends the pages that this node has and the peer lacks, from one to before another. Who has an earlier copy can say by them what is right. */
    void sendPages(BulkPeer link, int first, int end) {
        BitSet there = link.peerPages;
        for (int page = there.nextClearBit(first); page < end; page = there.nextClearBit(page + 1)) {
            if (pages.get(page)) {
                there.set(page);
                emit(new TransferEffect.SendPage(link.number, page));
            }
        }
    }

    /** Hands a chunk to the link. It costs credit unless the peer has pulled it. */
    void sendChunk(BulkPeer link, int index) {
        int bytes = header.chunkLength(index);
        boolean isPulled = !link.pullQueue.isEmpty() && link.pullQueue.remove(index) != null;
        load.sending(link);
        link.downstream.sending(index, isPulled ? 0 : bytes);
        link.peerHas.set(index);
        link.news.clear(index);
        fresh.heldBy(link, index);
        counters.sentBytes += bytes;
        emit(new TransferEffect.SendChunk(link.number, index));
    }

    /** Whether this node serves the peer's pulls. */
    boolean serves(BulkPeer link) {
        return link.sharesLoad
                && header.kind().sendsChunks()
                && (isSource ? fresh.allowsPulls(link) : relays && !pureRelay);
    }

    /** Whether the peer is a source that deals fresh chunks to this node, for which it needs credit. */
    boolean isDealer(BulkPeer link) {
        return link.toSource && link.isPulling() && relays && !puller.stripes().isEmpty();
    }

    /** Whether a neighbour is yet to get the chunk from this node, as far as that is known now. */
    boolean isOwed(int index) {
        for (BulkPeer link : links.values()) {
            if (link.downstream.needs(index) || (link.isPulling() && !pureRelay && link.pullQueue.containsKey(index))) {
                return true;
            }
        }
        return false;
    }

    /** What a pure relay is to get from the peer if that has it: what nobody but the peer needs is none of it. */
    BitSet wantedFrom(BulkPeer link) {
        BitSet wanted = chunks.lacking();
        wanted.and(neededByReceivers(link));
        return wanted;
    }

    /** What the peers lack that take this node as upstream of it, one of them left out. */
    BitSet neededByReceivers(@Nullable BulkPeer leftOut) {
        BitSet needed = new BitSet();
        for (BulkPeer link : links.values()) {
            if (link != leftOut && link.mapReceived && link.downstream.isOn()) {
                BitSet lacking = (BitSet)
                        link.downstream.ofPushedStripes(header.chunkCount()).clone();
                lacking.andNot(link.peerHas);
                needed.or(lacking);
            }
        }
        return needed;
    }

    /** Closes a link on this side's decision and forgets it. */
    void close(BulkPeer link, TransferEffect.CloseCause cause, String reason) {
        emit(new TransferEffect.CloseLink(link.number, cause, reason));
        if (cause.isPeersFault()) {
            atFault.add(link.peer);
        }
        remove(link);
    }

    /** Closes a link whose peer broke the rules. */
    void protocolError(BulkPeer link, String reason) {
        counters.protocolErrors++;
        close(link, TransferEffect.CloseCause.PROTOCOL_ERROR, "protocol error from " + link.peer + ": " + reason);
    }

    /** Forgets a link; what was asked for on it must be asked for elsewhere. */
    void remove(BulkPeer link) {
        links.remove(link.number);
        for (int stripe = 0; stripe < upstreams.length; stripe++) {
            if (upstreams[stripe] == link) {
                upstreams[stripe] = null;
            }
        }
        takeBackRequests(link);
        fresh.lost(link);
        puller.reconsider();
    }

    /** Has a peer stop what it does for this node: it gives its unused credit back. */
    void stop(BulkPeer link) {
        link.stopsDue++;
        takeBackRequests(link);
        send(link, new BulkFrame.Upstream(StripeSet.NONE));
    }

    /** Takes back the credit of a neighbour that brings nothing, or it would be lost for other pulls. */
    void settle(@Nullable BulkPeer link) {
        if (link != null && !isUpstream(link) && !isDealer(link) && link.stopsDue == 0) {
            stop(link);
        }
    }

    private void takeBackRequests(BulkPeer link) {
        List<Integer> indexes = new ArrayList<>();
        chunks.asked().forEach((index, asked) -> {
            if (asked.link() == link.number) {
                indexes.add(index);
            }
        });
        for (int index : indexes) {
            chunks.unask(index);
            refetch.put(index, link.number);
        }
    }
}
