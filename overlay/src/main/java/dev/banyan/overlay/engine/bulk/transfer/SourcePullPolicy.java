package dev.banyan.overlay.engine.bulk.transfer;

import java.util.BitSet;

/**
 * Decides which chunks a member may pull from the source. These are mainly chunks that other neighbours have, but
 * cannot supply fast enough.
 *
 * <p>The source's progress is sampled once per <em>period</em> ({@link SendLoad#PERIOD_NANOS}). The <em>backlog</em> is
 * the set of chunks that the source had at the oldest of the last {@link #BACKLOG_PERIODS} samples, and that this node still
 * lacks. Only chunks in the backlog are pulled from the source.
 *
 * <p>A peer is <em>saturated</em> if its upload bandwidth is fully used, and otherwise <em>idle</em>. A <em>slow
 * relay</em> persistently receives chunks faster than it can forward them.
 */
final class SourcePullPolicy {
    /**
     * The number of samples of the source's progress that are kept, and also the backlog threshold, in periods, unless
     * {@link #STEADY_PERIODS} applies. This node starts to pull from the source when the backlog would take more than
     * this many periods to arrive at the current rate. The node keeps pulling until the backlog is empty.
     */
    private static final int BACKLOG_PERIODS = 3;

    /**
     * Replaces {@link #BACKLOG_PERIODS} as the backlog threshold while this node receives chunks at no less than half its
     * long-term average rate, and the source reports no slow relay. This threshold is higher because a steady backlog
     * might merely reflect this node's distance from the source.
     */
    private static final int STEADY_PERIODS = 10;

    private final TransferState state;

    /**
     * For each of the latest periods, oldest first, the index after the highest chunk that the source had. The index
     * grows while the source reads the file from a pipe or downloads it.
     */
    private final int[] sourceChunkEnds = new int[BACKLOG_PERIODS];

    private int receivedCount;
    private double recentChunksPerPeriod;
    private double longTermChunksPerPeriod;
    private double peakChunksPerPeriod;
    private int periodCount;
    private boolean pullsFromSource;
    private boolean hasSlowRelay;

    SourcePullPolicy(TransferState state) {
        this.state = state;
    }

    /** Restarts the measurement of the arrival rate. Called when this node has no chunks to pull. */
    void restartMeasurement() {
        periodCount = 0;
    }

    void countReceivedChunk() {
        receivedCount++;
    }

    /** Decides whether to pull from the source. Call every {@link SendLoad#PERIOD_NANOS}. */
    void endPeriod() {
        // Skip the count of the first period, which includes all chunks that arrived before the measurement started.
        if (periodCount++ > 0) {
            recentChunksPerPeriod += (receivedCount - recentChunksPerPeriod) / Math.min(2, periodCount - 1);
            longTermChunksPerPeriod +=
                    (receivedCount - longTermChunksPerPeriod) / Math.min(STEADY_PERIODS, periodCount - 1);
        }
        peakChunksPerPeriod = periodCount <= BACKLOG_PERIODS
                ? 0
                : Math.max(SendRate.PEAK_DECAY * peakChunksPerPeriod, longTermChunksPerPeriod);
        receivedCount = 0;
        System.arraycopy(sourceChunkEnds, 1, sourceChunkEnds, 0, BACKLOG_PERIODS - 1);
        boolean sourceServesPulls = false;
        hasSlowRelay = false;
        for (BulkPeer link : state.links.values()) {
            if (link.toSource) {
                sourceChunkEnds[BACKLOG_PERIODS - 1] = link.peerHas.length();
                sourceServesPulls |= link.servesPulls();
                hasSlowRelay |= link.status.backlogged();
            }
        }
        int backlog = sourceChunkEnds[0]
                - state.chunks.received().get(0, sourceChunkEnds[0]).cardinality();
        int thresholdPeriods =
                hasSlowRelay || 2 * recentChunksPerPeriod < longTermChunksPerPeriod ? BACKLOG_PERIODS : STEADY_PERIODS;
        pullsFromSource =
                sourceServesPulls && backlog > (pullsFromSource ? 0 : thresholdPeriods * recentChunksPerPeriod);
    }

    /** Whether the source accepts pulls, and the backlog is large enough for this node to pull from the source. */
    boolean shouldPullFromSource() {
        return pullsFromSource;
    }

    /**
     * Returns those of the {@code wanted} chunks that may be pulled from the source. Chunks that an idle peer has are
     * normally excluded: if they arrive slowly, this node is the bottleneck, and the source cannot help.
     */
    BitSet selectPullable(BulkPeer source, BitSet wanted) {
        if (!pullsFromSource) {
            return new BitSet();
        }
        BitSet chunks = source.offered(wanted).get(0, sourceChunkEnds[0]);
        BitSet heldBySaturatedPeers = new BitSet();
        BitSet heldByIdlePeers = new BitSet();
        // If this node has earlier received chunks at more than twice the current rate, its downlink is not the
        // bottleneck. A peer that reports delays on its link to this node is then limited elsewhere, for example by
        // another transfer, and is treated as saturated.
        boolean hasSlowed = 2 * recentChunksPerPeriod < peakChunksPerPeriod;
        for (BulkPeer link : state.links.values()) {
            if (!link.toSource && link.servesPulls()) {
                if (link.status.saturated() || (link.status.lagging() && hasSlowed)) {
                    heldBySaturatedPeers.or(link.peerHas);
                } else {
                    heldByIdlePeers.or(link.peerHas);
                }
            }
        }
        // If the source reports a slow relay, upload capacity is scarce and a peer is rarely idle for long. Chunks that
        // a saturated peer has may then be pulled from the source even if an idle peer has them too.
        if (hasSlowRelay) {
            heldByIdlePeers.andNot(heldBySaturatedPeers);
        }
        chunks.andNot(heldByIdlePeers);
        // Chunks that only the source offers are pulled in two cases only: if this node relays chunks and has
        // a saturated peer, or if it lacks no more chunks than the setting end-game-chunks.
        boolean pullsSourceOnlyChunks = (state.canRelay && !heldBySaturatedPeers.isEmpty())
                || state.chunks.lackingCount() <= state.settings.endGameChunks();
        if (!pullsSourceOnlyChunks) {
            chunks.and(heldBySaturatedPeers);
        }
        return chunks;
    }
}
