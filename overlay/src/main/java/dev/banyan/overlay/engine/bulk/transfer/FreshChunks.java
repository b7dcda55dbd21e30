package dev.banyan.overlay.engine.bulk.transfer;

import java.util.BitSet;

/**
 * Tracks <em>fresh</em> chunks: those that this node has, and that no other relay in its site has. At the source, they are the
 * chunks not yet sent to a relay. At a neighbour of the source, they are the chunks received from the source and not yet
 * forwarded to a relay.
 *
 * <p>If a relay falls behind, the source stops following the plan and <em>deals</em> instead: it sends each fresh chunk to
 * whichever relay can take it (Mutualcast: Li, Chou and Zhang 2005). The source then serves the pulls of relays only when no fresh
 * chunk is left.
 */
final class FreshChunks {
    /** A chunk is about to be pushed if fewer than this many chunks of its stripe must be pushed before it. */
    private static final int PUSHED_SOON_CHUNKS = 16;

    private final TransferState state;
    private final BitSet fresh = new BitSet();
    private boolean dealing;
    private boolean relayHasWholeFile;

    /** At the source: the bytes that members have pulled. */
    private long pulledBytes;

    /**
     * At the source: the bytes dealt to relays that cannot forward them fast enough. The other members will probably
     * pull these chunks from the source again.
     */
    private long backloggedDealtBytes;

    FreshChunks(TransferState state) {
        this.state = state;
    }

    void addIfFresh(int index) {
        for (BulkPeer link : state.links.values()) {
            if (isRelay(link) && link.offers(index)) {
                return;
            }
        }
        fresh.set(index);
    }

    /** Records that the peer has the chunk, or is being sent it. */
    void markHeldBy(BulkPeer link, int index) {
        if (isRelay(link)) {
            fresh.clear(index);
        }
    }

    /** Handles a have-map. A relay's chunks are no longer fresh, unless it is a pure relay, which stores none. */
    void onHaveMap(BulkPeer link) {
        if (isRelay(link) && !link.pureRelay) {
            fresh.andNot(link.peerHas);
            relayHasWholeFile |= link.peerIsComplete;
        }
    }

    /**
     * Handles a closed link. Unless a relay has reported the whole file, a dealing source marks the lost peer's chunks as
     * fresh again if no other relay has them.
     */
    void onLinkClosed(BulkPeer link) {
        if (dealing && !relayHasWholeFile) {
            link.offered(state.chunks.verified()).stream().forEach(this::addIfFresh);
        }
    }

    /** Whether the peer is in this site, is not the source, and either serves pulls or still follows the plan. */
    private boolean isRelay(BulkPeer link) {
        return !link.remote && !link.toSource && (link.status.serves() || !link.isPulling());
    }

    boolean has(int index) {
        return fresh.get(index);
    }

    boolean isEmpty() {
        return fresh.isEmpty();
    }

    int count() {
        return fresh.cardinality();
    }

    boolean isDealing() {
        return dealing;
    }

    /**
     * Makes the source begin to deal if a relay has fallen behind. Dealing does not begin if a neighbour in this site cannot
     * pull, as in a transfer without a plan.
     */
    void startDealingIfRelayLags() {
        if (!state.isSource || dealing) {
            return;
        }
        boolean behind = false;
        for (BulkPeer link : state.links.values()) {
            if (link.haveMapReceived && !link.remote && !link.canExchangePulls) {
                return;
            }
            behind |= state.load.lags(link) || (link.status.backlogged() && link.status.saturated());
        }
        dealing = behind;
    }

    boolean dealsTo(BulkPeer link) {
        return dealing
                && link.isPulling()
                && link.servesPulls()
                && (!link.status.backlogged()
                        || isWithinCopiesLimit(backloggedDealtBytes * (state.links.size() - 1))
                        || isOnlyRelay(link));
    }

    private boolean isOnlyRelay(BulkPeer link) {
        return state.links.values().stream().noneMatch(other -> other.servesPulls() && !other.peer.equals(link.peer));
    }

    /** Returns the lowest fresh chunk that can be dealt to the peer, or -1. */
    int nextToDeal(BulkPeer link) {
        for (int index = fresh.nextSetBit(0); index >= 0; index = fresh.nextSetBit(index + 1)) {
            if (link.status.pulled().has(index) && !link.peerHas.get(index) && !isPushedSoon(index)) {
                return link.downstream.hasCreditFor(state.header.chunkLength(index)) ? index : -1;
            }
        }
        return -1;
    }

    /** Whether a relay that still follows the plan is about to be sent the chunk. */
    private boolean isPushedSoon(int index) {
        for (BulkPeer link : state.links.values()) {
            Downstream downstream = link.downstream;
            if (downstream.isInPushedStripes(index)
                    && isRelay(link)
                    && link.isUsable()
                    && downstream.hasCreditFor(state.header.chunkLength(index))
                    && index - downstream.firstToPush()
                            < PUSHED_SOON_CHUNKS * downstream.stripes().count()) {
                return true;
            }
        }
        return false;
    }

    void recordDealt(BulkPeer link, int bytes) {
        backloggedDealtBytes += link.status.backlogged() ? bytes : 0;
    }

    void recordPulled(int bytes) {
        pulledBytes += bytes;
    }

    /**
     * Whether the source serves the peer's pulls. A relay must wait until the source has sent every chunk once. A
     * member that does not relay is never dealt chunks, so its pulls are served at once. No pull is served once the
     * pulled bytes, plus one copy of the file, reach {@code max-source-copies} copies. A setting of 0 means no limit.
     */
    boolean allowsPulls(BulkPeer link) {
        boolean hasUncomputedPages =
                state.header.kind().isCompleteAtStart() && state.pages.length() < state.header.pageCount();
        return ((fresh.isEmpty() && !hasUncomputedPages) || !isRelay(link)) && isWithinCopiesLimit(pulledBytes);
    }

    /** Whether a dealing source would decline pulls because it has reached {@code max-source-copies}. */
    boolean isAtCopiesLimit() {
        return dealing && !isWithinCopiesLimit(pulledBytes);
    }

    /** Whether one copy of the file, these bytes and one more chunk stay within {@code max-source-copies}. */
    private boolean isWithinCopiesLimit(long extraBytes) {
        double copies = state.settings.sourceCopiesMax();
        return copies == 0 || extraBytes + state.header.chunkBytes() <= (copies - 1) * state.chunks.verifiedBytes();
    }
}
