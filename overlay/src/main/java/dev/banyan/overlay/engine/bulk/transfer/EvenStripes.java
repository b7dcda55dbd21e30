package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;

/**
 * Makes the source advance through all stripes at about the same pace.
 *
 * <p>A host's connections do not share its uplink evenly, so a stripe can fall behind. If the other stripes
 * finished first, that stripe would get the source's whole uplink. The stripe's relay would then receive faster than
 * it can forward, and all members would wait for that relay. No stripe is therefore sent far ahead of the slowest one,
 * unless the slowest has stalled or is so far behind that it must have started late.
 */
final class EvenStripes {
    /**
     * A stripe that has sent nothing for this long has stalled, and delays no other stripe. The value exceeds the time
     * that a full send buffer needs to accept more data.
     */
    private static final long STALL_NANOS = 250_000_000L;
    /**
     * A stripe may lead the slowest by this many link queues ({@code UNSENT_CHUNKS_LIMIT} chunks each), which is enough
     * that no connection runs out of data.
     */
    private static final int AHEAD_QUEUES = 2;
    /** A stripe that trails the leading one by this many link queues has started late, and delays no other stripe. */
    private static final int LATE_QUEUES = 4 * AHEAD_QUEUES;

    private final TransferState state;
    private int pushLimit = Integer.MAX_VALUE;
    private long wakeNanos = TreeProtocol.NEVER;

    EvenStripes(TransferState state) {
        this.state = state;
    }

    void update() {
        pushLimit = Integer.MAX_VALUE;
        wakeNanos = TreeProtocol.NEVER;
        if (!state.isSource || state.stripeCount() == 1) {
            return;
        }
        int leadingIndex = 0;
        for (BulkPeer link : state.links.values()) {
            leadingIndex = takesAllStripes(link) ? leadingIndex : Math.max(leadingIndex, link.downstream.firstToPush());
        }
        for (BulkPeer link : state.links.values()) {
            int first = link.downstream.firstToPush();
            long stallDeadlineNanos = link.lastSentNanos + STALL_NANOS;
            if (!takesAllStripes(link)
                    && first >= 0
                    && first > leadingIndex - indexSpan(LATE_QUEUES, link)
                    && state.nowNanos < stallDeadlineNanos) {
                pushLimit = Math.min(pushLimit, first + indexSpan(AHEAD_QUEUES, link));
                wakeNanos = Math.min(wakeNanos, stallDeadlineNanos);
            }
        }
    }

    /**
     * Whether the next chunk to push on the link is far behind the highest chunk that the source has sent within its
     * site. The threshold is {@code AHEAD_QUEUES * UNSENT_CHUNKS_LIMIT - 2} chunks of one stripe. Always false for a peer
     * that takes all stripes.
     */
    static boolean trailsOtherStripes(TransferState state, BulkPeer link) {
        int trailingThreshold = link.downstream.firstToPush()
                + indexSpan(AHEAD_QUEUES, link)
                - 2 * link.downstream.stripes().count();
        return !takesAllStripes(link)
                && state.links.values().stream()
                        .anyMatch(other -> !other.remote && other.downstream.sentEnd() > trailingThreshold);
    }

    /**
     * Whether the peer takes all stripes from the source. Its progress is not that of any single stripe, so it delays
     * no other link.
     */
    private static boolean takesAllStripes(BulkPeer link) {
        return link.downstream.pushesAll();
    }

    /** Converts a number of link queues within one stripe to a difference between chunk indexes. */
    private static int indexSpan(int queues, BulkPeer link) {
        return queues
                * TransferSettings.UNSENT_CHUNKS_LIMIT
                * link.downstream.stripes().count();
    }

    /** The lowest chunk index that must not be pushed yet. */
    int pushLimit() {
        return pushLimit;
    }

    /** The earliest time at which a stripe that restricts {@link #pushLimit} counts as stalled. */
    long nextWakeNanos() {
        return wakeNanos;
    }
}
