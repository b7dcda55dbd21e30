package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;

/**
 * Makes the source advance through all stripes at about the same pace. A <em>stripe</em> is every n-th chunk of the
 * file, and the source sends each stripe to a member that relays it.
 *
 * <p>A host's connections do not share its uplink evenly, so a stripe can fall behind. Once the other stripes were
 * finished, that stripe would have the source's whole uplink. The member that relays it would then receive faster than
 * it can forward, and all members would wait for that member. No stripe is therefore sent far ahead of the slowest one,
 * unless the slowest has stalled or is so far behind that it must have started late.
 */
final class EvenStripes {
    /**
     * A stripe that has sent nothing for this long has stalled, and delays no other stripe. The value exceeds the time
     * that a full send buffer needs to accept more data.
     */
    private static final long STILL_NANOS = 250_000_000L;
    /**
     * A stripe may be ahead of the slowest stripe by this value times {@code unsentChunksLimit} of its own chunks.
     * That setting is the number of chunks that one link may have queued. The value is large enough that no connection
     * runs out of data.
     */
    private static final int AHEAD_LINKS = 2;
    /**
     * A stripe that is this far behind the leading one counts as having started late, and delays no other stripe. The
     * unit is that of {@link #AHEAD_LINKS}.
     */
    private static final int LATE_LINKS = 4 * AHEAD_LINKS;

    private final TransferState state;
    private int limit = Integer.MAX_VALUE;
    private long wakeNanos = TreeProtocol.NEVER;

    EvenStripes(TransferState state) {
        this.state = state;
    }

    /** Recomputes {@link #limit} from the positions of all stripes. */
    void update() {
        limit = Integer.MAX_VALUE;
        wakeNanos = TreeProtocol.NEVER;
        if (!state.isSource || state.stripeCount() == 1) {
            return;
        }
        int lead = 0;
        for (BulkPeer link : state.links.values()) {
            lead = takesAll(link) ? lead : Math.max(lead, link.downstream.firstToPush());
        }
        for (BulkPeer link : state.links.values()) {
            int first = link.downstream.firstToPush();
            long stillNanos = link.sentNanos + STILL_NANOS;
            if (!takesAll(link)
                    && first >= 0
                    && first > lead - chunks(state, LATE_LINKS, link)
                    && state.nowNanos < stillNanos) {
                limit = Math.min(limit, first + chunks(state, AHEAD_LINKS, link));
                wakeNanos = Math.min(wakeNanos, stillNanos);
            }
        }
    }

    /**
     * Whether the next chunk to push on the link is far behind the highest chunk that the source has sent to a peer in
     * the source's site (its local network). The threshold is {@code AHEAD_LINKS * unsentChunksLimit - 2} chunks of
     * one stripe. Always false for a peer that takes all stripes.
     */
    static boolean trails(TransferState state, BulkPeer link) {
        int limit = link.downstream.firstToPush()
                + chunks(state, AHEAD_LINKS, link)
                - 2 * link.downstream.stripes().count();
        return !takesAll(link)
                && state.links.values().stream().anyMatch(other -> !other.remote && other.downstream.sentEnd() > limit);
    }

    /**
     * Whether the peer takes all stripes from the source. Its progress is not that of any single stripe, so it delays
     * no other link.
     */
    private static boolean takesAll(BulkPeer link) {
        return link.downstream.pushesAll();
    }

    /**
     * Converts a distance of {@code links * unsentChunksLimit} chunks within one stripe to a difference between chunk
     * indexes of the file.
     */
    private static int chunks(TransferState state, int links, BulkPeer link) {
        return links
                * state.settings.unsentChunksLimit()
                * link.downstream.stripes().count();
    }

    /** The lowest chunk index that must not be pushed yet. */
    int limit() {
        return limit;
    }

    /**
     * The earliest time at which one of the stripes that {@link #update} considered for {@link #limit} counts as
     * stalled.
     */
    long nextWakeNanos() {
        return wakeNanos;
    }
}
