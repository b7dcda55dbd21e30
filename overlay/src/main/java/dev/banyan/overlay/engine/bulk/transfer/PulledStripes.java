package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.BitSet;

/**
 * Decides which stripes this node pulls chunk by chunk, instead of having an upstream push them.
 *
 * <p>A stripe is pulled once its upstream reports that the link lags, or that the upstream itself pulls the stripe. A stripe is
 * also pulled once the source deals, that is, stops following the plan ({@link FreshChunks}). Pulling requires a peer
 * in this site, other than the source, that supports pulls. The source and pure relays never pull.
 *
 * <p>If the pulls stall, all stripes are pushed again for a while. {@link UpstreamChoice} then chooses their upstreams,
 * and can also use peers that do not serve this node's pulls, such as those in other sites.
 */
final class PulledStripes {
    /** The minimum time without a chunk after which the pulls count as stalled. Slow links extend it. */
    private static final long STALL_NANOS = 4_000_000_000L;

    /**
     * Replaces {@link #STALL_NANOS} while a peer that is not suspected of having failed has yet to answer a pull. The
     * peer may be sending a large chunk on a slow link. When the pulls stall, a link with a pull this old is closed.
     */
    private static final long OUTSTANDING_STALL_NANOS = 30_000_000_000L;

    /** The back-off after each stall, during which all stripes are pushed instead of pulled. */
    private static final Backoff PAUSE_BACKOFF = Backoff.of(Duration.ofSeconds(10), Duration.ofMinutes(5));

    private final TransferState state;
    private StripeSet stripes = StripeSet.NONE;
    private long progressNanos;
    private long pauseEndsNanos = Long.MIN_VALUE;
    private long pauseNanos;
    private boolean pullPeersRequested;

    PulledStripes(TransferState state) {
        this.state = state;
    }

    StripeSet current() {
        return stripes;
    }

    /** When the last chunk of the pulled stripes arrived, or the set of these stripes changed. */
    long progressNanos() {
        return progressNanos;
    }

    /** Records progress. Resets the back-off once pulling has lasted longer than the last pause. */
    void chunkReceived(int chunkIndex) {
        if (stripes.has(chunkIndex)) {
            progressNanos = state.nowNanos;
            pauseNanos = state.nowNanos - pauseNanos > pauseEndsNanos ? 0 : pauseNanos;
        }
    }

    /**
     * Chooses the stripes to pull, and returns whether they have changed.
     *
     * @param needsPush whether this node is comparing local data with the chunk digests, or is waiting for {@link
     *     EarlyPages}. The node must not pull then, because only an upstream sends digests ahead of their chunks
     */
    boolean update(boolean needsPush) {
        if (state.nowNanos >= nextWakeNanos()) {
            closeStalledLinksAndPause();
        }
        boolean mayPull = !state.isSource && !state.pureRelay && !needsPush && state.nowNanos >= pauseEndsNanos;
        long chosen = mayPull && (!stripes.isEmpty() || anyPeerLagsOrPulls()) ? chooseStripeMask() : 0;
        if (chosen == stripes.stripes() && (chosen == 0 || stripes.count() == state.stripeCount())) {
            return false;
        }
        stripes = chosen == 0 ? StripeSet.NONE : new StripeSet(state.stripeCount(), chosen);
        progressNanos = state.nowNanos;
        if (!pullPeersRequested) {
            pullPeersRequested = true;
            state.emit(new TransferEffect.PullPeersWanted());
        }
        return true;
    }

    private void closeStalledLinksAndPause() {
        BitSet lacking = state.ofStripes(state.chunks.lacking(), stripes);
        boolean chunksAvailable = state.header.kind().isCompleteAtStart();
        for (BulkPeer link : state.links.values()) {
            chunksAvailable |= link.offeredCount(lacking) > 0;
            if (link.pulls.oldestPullNanos() <= state.nowNanos - OUTSTANDING_STALL_NANOS) {
                state.closeLink(link, TransferEffect.CloseCause.STALLED, link.peer + " does not respond to pulls");
            }
        }
        // Lengthen the pause only if the source or a peer has chunks that this node lacks. Otherwise the pulls are not
        // at fault: the source is still waiting for the content, which it reads from a pipe or downloads.
        pauseNanos = PAUSE_BACKOFF.nextNanos(chunksAvailable ? pauseNanos : 0);
        pauseEndsNanos = state.nowNanos + pauseNanos;
    }

    private boolean anyPeerLagsOrPulls() {
        for (BulkPeer link : state.links.values()) {
            if (link.status.lagging() || link.isPulling()) {
                return true;
            }
        }
        return false;
    }

    private long chooseStripeMask() {
        long chosen = 0;
        boolean sourceDeals = false;
        boolean hasPeerToPullFrom = false;
        for (BulkPeer link : state.links.values()) {
            // A source announces that it deals by reporting stripes as pulled.
            sourceDeals |= link.toSource && link.isPulling();
            hasPeerToPullFrom |= !link.toSource && link.canExchangePulls;
        }
        for (int stripe = 0; stripe < state.plannedParents.size(); stripe++) {
            BulkPeer upstream = state.upstreams[stripe];
            boolean wanted = stripes.has(stripe)
                    || sourceDeals
                    || (upstream != null
                            && (upstream.status.lagging()
                                    || upstream.status.pulled().has(stripe)));
            if (wanted && hasPeerToPullFrom && !mustStayPushed(stripe, sourceDeals)) {
                chosen |= 1L << stripe;
            }
        }
        return chosen;
    }

    /** Whether the stripe must stay pushed, because this node cannot pull it from its planned parent. */
    private boolean mustStayPushed(int stripe, boolean sourceDeals) {
        NodeId parent = state.plannedParents.get(stripe).orElse(null);
        for (BulkPeer link : state.links.values()) {
            boolean onlyPushes =
                    !link.canExchangePulls || link.pureRelay || (link.toSource && !(sourceDeals && state.canRelay));
            if (onlyPushes && link.haveMapReceived && link.peer.equals(parent)) {
                return true;
            }
        }
        return false;
    }

    long nextWakeNanos() {
        if (stripes.isEmpty() || state.lackingBytes(stripes) == 0) {
            return TreeProtocol.NEVER;
        }
        long timeoutNanos = state.silenceTimeoutNanos(STALL_NANOS);
        for (BulkPeer link : state.links.values()) {
            if (link.isUsable() && !link.pulls.outstanding.isEmpty()) {
                return progressNanos + Math.max(timeoutNanos, OUTSTANDING_STALL_NANOS);
            }
        }
        return progressNanos + timeoutNanos;
    }
}
