package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Finds <em>stragglers</em>: members whose chunk count is far below the median. The median is taken over this node's
 * peers that pull, other than the source. Stragglers matter because the slowest member determines when the transfer
 * ends.
 */
final class Stragglers {
    /**
     * A member is a straggler if its chunk count is below the median by more than {@code MARGIN_CHUNKS + MARGIN_PERIODS *
     * medianGrowth}, where {@link #medianGrowth} is the median's average growth between two calls of {@link
     * #endPeriod}. No member is a straggler until that growth has been measured for this many periods.
     */
    private static final int MARGIN_PERIODS = 6;

    private static final int MARGIN_CHUNKS = 3;

    private final TransferState state;
    private int previousMedian;
    private int periodCount;
    private double medianGrowth;
    private boolean isSelfStraggler;

    Stragglers(TransferState state) {
        this.state = state;
    }

    boolean isSelfStraggler() {
        return isSelfStraggler;
    }

    /**
     * Determines which of this node and its peers are stragglers. Call it every {@link SendLoad#PERIOD_NANOS}.
     */
    void endPeriod() {
        int[] counts = state.links.values().stream()
                .filter(link -> link.isPulling() && !link.toSource)
                .mapToInt(link -> link.load.peerChunkCount)
                .sorted()
                .toArray();
        int median = counts.length == 0 ? 0 : counts[counts.length / 2];
        if (previousMedian > 0) {
            periodCount = Math.min(MARGIN_PERIODS, periodCount + 1);
            medianGrowth += (Math.max(0, median - previousMedian) - medianGrowth) / periodCount;
        }
        previousMedian = median;
        double stragglerThreshold =
                periodCount < MARGIN_PERIODS ? 0 : median - MARGIN_CHUNKS - MARGIN_PERIODS * medianGrowth;
        isSelfStraggler = !state.isSource && state.chunks.verified().cardinality() < stragglerThreshold;
        for (BulkPeer link : state.links.values()) {
            link.load.peerIsStraggler = link.load.peerChunkCount < stragglerThreshold;
        }
    }
}
