package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Measures how quickly one link sends the chunks that this node hands to it. Only recent behaviour counts, and a new
 * link to the same peer starts without history. A period is {@link SendLoad#PERIOD_NANOS}.
 */
final class LinkLoad {

    /**
     * A link that takes this many times longer for a chunk than another link is limited by its own path, not by the
     * uplink that both share.
     */
    private static final int MUCH_SLOWER_FACTOR = 3;

    private static final int BURST_CHUNKS_MAX = 8;

    /** Caps the estimated duration of a burst in {@link #yieldsTo}, unless a single chunk takes longer. */
    private static final long BURST_NANOS_MAX = 125_000_000;

    /** The moving average of the number of chunks sent per period. */
    double chunksPerPeriod;

    int sentInPeriod;

    /** One bit per period, set if the link's chunks were waiting for the network. Bit 0 is the current period. */
    int pathLimitedHistory;

    /** One bit per period, set if the peer reported that it is backlogged. Bit 0 is the period that ended last. */
    int peerBackloggedHistory;

    /** The number of consecutive periods in which the link had a backlog of chunks to push. */
    int backlogPeriods;

    /** The number of chunks that the peer had at the end of the last period. */
    int peerChunkCount;

    /** Whether the peer had far fewer chunks than the other peers at the end of the last period; see {@link Stragglers}. */
    boolean peerIsStraggler;

    /** When the link began to send its current chunk or, if it is idle, finished its last chunk. */
    long lastActivityNanos;

    /** The moving average of the time that the link takes to send a chunk. */
    private long chunkNanos;

    /**
     * The length of the current burst: the number of chunks sent since the link last paused, up to {@link
     * #BURST_CHUNKS_MAX}. The socket's send buffer accepts the first chunks of a burst at once, but they still count,
     * because they occupy the uplink for as long as the others do.
     */
    private int burstChunks;

    /** Records that an idle link begins to send a chunk. */
    void resumed(long nowNanos) {
        burstChunks = nowNanos - lastActivityNanos > chunkNanos ? 0 : burstChunks;
        lastActivityNanos = nowNanos;
    }

    void recordChunkSent(long nowNanos) {
        burstChunks = Math.min(BURST_CHUNKS_MAX, burstChunks + 1);
        sentInPeriod++;
        chunkNanos = (chunkNanos + nowNanos - lastActivityNanos) / 2;
        lastActivityNanos = nowNanos;
    }

    void endPeriod() {
        chunksPerPeriod = (chunksPerPeriod + sentInPeriod) / 2;
        sentInPeriod = 0;
        pathLimitedHistory <<= 1;
    }

    /** Returns the approximate number of chunks that the link sends in one period. */
    int recentChunksPerPeriod() {
        return Math.max(sentInPeriod, (int) chunksPerPeriod);
    }

    /** Whether chunks waited for the network in at least {@code periods} of the latest {@code periods + 1} periods. */
    boolean wasPathLimited(int periods) {
        return Integer.bitCount(pathLimitedHistory & ((2 << periods) - 1)) >= periods;
    }

    /**
     * Whether this link should pause to leave the uplink to another link, which is busy. The pause is {@code weight}
     * times the duration of this link's last burst, and {@link #BURST_NANOS_MAX} caps that duration. This link does not
     * pause if the busy link takes more than {@link #MUCH_SLOWER_FACTOR} times as long for a chunk.
     *
     * @param weight the intended ratio of the busy link's share of the uplink to this link's share; 0 for no pause
     */
    boolean yieldsTo(LinkLoad busy, int weight, long nowNanos) {
        return nowNanos - lastActivityNanos
                        < Math.min(weight * chunkNanos * burstChunks, weight * Math.max(BURST_NANOS_MAX, chunkNanos))
                && Math.max(busy.chunkNanos, nowNanos - busy.lastActivityNanos) <= MUCH_SLOWER_FACTOR * chunkNanos;
    }
}
