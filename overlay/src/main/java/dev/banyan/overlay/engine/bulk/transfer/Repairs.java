package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Requests the chunks that will not be pushed to this node in time. There are three cases:
 *
 * <ul>
 *   <li>A chunk was corrupt, or its request failed. It is requested again at once, from another peer if possible.
 *   <li>An upstream has been silent beyond its timeout ({@link UpstreamChoice#isIdle}), and offers none of the
 *       stripe's missing chunks. These chunks are requested from other neighbours that have them.
 *   <li>One of the last few chunks of the file is late; see {@link EndGame}.
 * </ul>
 *
 * <p>{@link TransferSettings#REQUEST_WINDOW} limits the number of outstanding requests. Each request has a timeout,
 * which keeps doubling while no request is served in time, up to 16 times its initial value.
 */
final class Repairs {
    private static final int DOUBLINGS_MAX = 4;

    private final TransferState state;
    private final Credit credit;
    private final UpstreamChoice upstreams;
    private final EndGame endGame;
    private final HoldBack holdBack;
    /**
     * The number of times that requests have expired since a request was last served, up to {@link #DOUBLINGS_MAX}. The
     * timeout is doubled this many times, because otherwise every request on a slow link would expire.
     */
    private int timeoutDoublings;

    Repairs(TransferState state, Credit credit, UpstreamChoice upstreams, EndGame endGame, HoldBack holdBack) {
        this.state = state;
        this.credit = credit;
        this.upstreams = upstreams;
        this.endGame = endGame;
        this.holdBack = holdBack;
    }

    /** Cancels the requests that have timed out, and queues their chunks for a retry. */
    void expireRequests() {
        List<Integer> expired = new ArrayList<>();
        state.chunks.requests().forEach((index, request) -> {
            if (request.deadlineNanos() <= state.nowNanos) {
                expired.add(index);
            }
        });
        timeoutDoublings = expired.isEmpty() ? timeoutDoublings : Math.min(timeoutDoublings + 1, DOUBLINGS_MAX);
        for (int index : expired) {
            ChunkTable.Request request = state.chunks.requests().get(index);
            if (request != null) {
                state.chunks.cancelRequest(index);
                state.chunksToRetry.put(index, request.link());
                state.counters.expiredRequests++;
                state.reclaimCredit(state.links.get(request.link()));
            }
        }
    }

    /**
     * Records the arrival of a chunk. If the chunk was requested on that link, resets {@link #timeoutDoublings}.
     */
    void arrived(int index, int link) {
        ChunkTable.Request request = state.chunks.requests().get(index);
        if (request != null && request.link() == link) {
            timeoutDoublings = 0;
        }
        endGame.onChunkArrived(index);
    }

    /** Sends the requests that are due: retries, chunks that idle upstreams lack, and late chunks. */
    void update() {
        reclaimIdleCredit();
        NavigableMap<Integer, List<Integer>> indexesByLink = new TreeMap<>();
        if (!state.chunksToRetry.isEmpty()) {
            requestRetries(indexesByLink);
        }
        for (int stripe = 0; stripe < state.upstreams.length; stripe++) {
            BulkPeer upstream = state.upstreams[stripe];
            if (upstream != null && state.links.size() > 1 && upstreams.isIdle(stripe, upstream)) {
                requestMissingElsewhere(stripe, upstream, indexesByLink);
            }
        }
        endGame.update();
        for (int index : endGame.lateChunks()) {
            if (!holdBack.isHeldBack(index)) {
                requestFromSecondPeer(index, indexesByLink);
            }
        }
        indexesByLink.forEach((number, indexes) -> {
            BulkPeer link = state.links.get(number);
            if (link != null) {
                state.send(link, new BulkFrame.Request(indexes.stream().sorted().toList()));
            }
        });
    }

    private void requestRetries(NavigableMap<Integer, List<Integer>> indexesByLink) {
        state.chunksToRetry.keySet().removeIf(index -> !state.chunks.lacks(index));
        for (Map.Entry<Integer, Integer> entry : new TreeMap<>(state.chunksToRetry).entrySet()) {
            BulkPeer link = retryLinkFor(entry.getKey(), entry.getValue());
            if (link != null && tryRequest(entry.getKey(), link, indexesByLink)) {
                state.chunksToRetry.remove(entry.getKey());
            }
        }
    }

    /** Reclaims the unused credit of peers that push nothing and have no outstanding request. */
    private void reclaimIdleCredit() {
        for (BulkPeer link : state.links.values()) {
            if (link.unusedCreditBytes() > 0 && !state.chunks.hasRequests(link.number)) {
                state.reclaimCredit(link);
            }
        }
    }

    long nextWakeNanos() {
        long next = TreeProtocol.NEVER;
        for (ChunkTable.Request request : state.chunks.requests().values()) {
            next = Math.min(next, request.deadlineNanos());
        }
        return next;
    }

    private void requestMissingElsewhere(
            int stripe, BulkPeer upstream, NavigableMap<Integer, List<Integer>> indexesByLink) {
        BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
        if (upstream.offeredCount(missing) > 0) {
            return;
        }
        for (BulkPeer link : linksByPreference()) {
            boolean isTooSoonForSource = link.toSource && !upstreams.mayUseSource(stripe);
            if (link == upstream
                    || isTooSoonForSource
                    || !canRequestFrom(link)
                    || upstreams.isAvoidedLeaf(stripe, link)) {
                continue;
            }
            BitSet offered = link.offered(missing);
            if (!offered.isEmpty() && !state.crossSite.allows(stripe, link)) {
                continue;
            }
            for (int index = offered.nextSetBit(0); index >= 0; index = offered.nextSetBit(index + 1)) {
                if (holdBack.isHeldBack(index)) {
                    continue;
                }
                if (!tryRequest(index, link, indexesByLink)) {
                    return;
                }
                missing.clear(index);
            }
        }
    }

    /**
     * Requests a late chunk from a neighbour other than the chunk's upstream. A neighbour that has an outstanding
     * request from this node is skipped, because it may be slow itself and serves other members too. The source is not
     * asked while such a busy neighbour has the chunk.
     */
    private void requestFromSecondPeer(int index, NavigableMap<Integer, List<Integer>> indexesByLink) {
        boolean awaitsBusyPeer = false;
        for (BulkPeer link : linksByPreference()) {
            if (awaitsBusyPeer && link.toSource) {
                return;
            }
            boolean wasLateOrCorrupt = endGame.isLate(index, link.number) || link.corruptChunks.get(index);
            if (wasLateOrCorrupt
                    || !link.isUsable()
                    || link.isLeaf()
                    || !link.offers(index)
                    || !state.crossSite.allows(state.stripeOf(index), link)) {
                continue;
            }
            if (link.unconfirmedStops > 0 || state.chunks.hasRequests(link.number)) {
                awaitsBusyPeer = true;
            } else if (tryRequest(index, link, indexesByLink)) {
                return;
            }
        }
    }

    private boolean tryRequest(int index, BulkPeer link, NavigableMap<Integer, List<Integer>> indexesByLink) {
        if (state.chunks.requests().size() >= TransferSettings.REQUEST_WINDOW) {
            return false;
        }
        long bytes = state.header.chunkLength(index);
        for (Map.Entry<Integer, ChunkTable.Request> outstanding :
                state.chunks.requests().entrySet()) {
            if (outstanding.getValue().link() == link.number) {
                bytes += state.header.chunkLength(outstanding.getKey());
            }
        }
        // An upstream already receives credit for its stripes, so only other peers need credit for a request.
        if (!state.isUpstream(link) && !credit.ensureCredit(link, bytes)) {
            return false;
        }
        state.chunks.addRequest(
                index,
                link.number,
                state.nowNanos
                        + Backoff.doubled(
                                state.silenceTimeoutNanos(
                                        state.settings.requestTimeout().toNanos()),
                                timeoutDoublings));
        state.counters.requestedChunks++;
        indexesByLink.computeIfAbsent(link.number, _ -> new ArrayList<>()).add(index);
        return true;
    }

    /**
     * Chooses the peer for a retry, or returns null to wait. The peer that was tried last and peers that sent a corrupt
     * copy are chosen only if no other eligible peer has the chunk. A pure relay qualifies only if it is the stripe's
     * upstream. An upstream that is late with the chunk is skipped, because it pushes the chunk anyway.
     */
    private @Nullable BulkPeer retryLinkFor(int index, int lastTried) {
        BulkPeer lastResort = null;
        boolean awaitsBusyPeer = false;
        for (BulkPeer link : linksByPreference()) {
            boolean maySupply = link.offers(index) || mayPureRelayDeliver(link, index);
            if (!maySupply
                    || !link.isUsable()
                    || endGame.isLate(index, link.number)
                    || isLeftToUpstream(index, link)
                    || !state.crossSite.allows(state.stripeOf(index), link)) {
                continue;
            }
            if (link.number == lastTried || link.corruptChunks.get(index)) {
                lastResort = lastResort == null || lastResort.corruptChunks.get(index) ? link : lastResort;
            } else if (canRequestFrom(link)) {
                return link;
            } else {
                awaitsBusyPeer = true;
            }
        }
        return awaitsBusyPeer || lastResort == null || !canRequestFrom(lastResort) ? null : lastResort;
    }

    /**
     * Whether the link leads to the source, and the source should not be asked because the stripe has another upstream,
     * which is given until the end of the stripe's grace period to supply the chunk.
     */
    private boolean isLeftToUpstream(int index, BulkPeer link) {
        int stripe = state.stripeOf(index);
        BulkPeer upstream = state.upstreams[stripe];
        return link.toSource && upstream != null && upstream != link && upstreams.isInGracePeriod(stripe);
    }

    /**
     * Whether the peer is a pure relay that may supply the chunk, although it advertises none. The relay must be the
     * stripe's upstream, and this node must not be pushing that stripe to the relay.
     */
    private boolean mayPureRelayDeliver(BulkPeer relay, int index) {
        int stripe = state.stripeOf(index);
        return relay.pureRelay
                && state.upstreams[stripe] == relay
                && !relay.downstream.stripes().has(stripe);
    }

    /**
     * Returns the links in order of preference: ordinary peers, the source, remote peers, peers that do not relay, and
     * peers that sent invalid data. Within each class, links with fewer outstanding requests come first.
     */
    private List<BulkPeer> linksByPreference() {
        NavigableMap<Integer, Integer> outstanding = new TreeMap<>();
        state.chunks.requests().values().forEach(request -> outstanding.merge(request.link(), 1, Integer::sum));
        List<BulkPeer> order = new ArrayList<>(state.links.values());
        order.sort(Comparator.comparing((BulkPeer link) -> state.faultyPeers.contains(link.peer))
                .thenComparing(BulkPeer::isLeaf)
                .thenComparing(link -> link.remote)
                .thenComparing(link -> link.toSource)
                .thenComparing(link -> outstanding.getOrDefault(link.number, 0)));
        return order;
    }

    private static boolean canRequestFrom(BulkPeer link) {
        return link.isUsable() && link.unconfirmedStops == 0;
    }
}
