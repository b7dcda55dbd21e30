package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.BitSet;
import java.util.List;

/**
 * Reports verified chunks to neighbours, and progress to the caller of {@link TransferCore}. Both kinds of report are
 * collected, and sent at most once per {@code HAVE_INTERVAL}, unless another class calls {@link #flush} or {@link
 * #flushToUpstreams}.
 *
 * <p>Unless its link lags, a peer gets no reports for the stripes that this node pushes to it, because it gets the
 * chunks themselves.
 */
final class ProgressNotifier {
    /** Maximum number of ranges reported to one peer at a time. The rest wait for the next interval. */
    private static final int RANGES_MAX = 64;

    /** Pulled chunks are scattered, so up to this many are listed individually in one frame, instead of as ranges. */
    private static final int HAVE_LIST_CHUNKS_MAX = 1024;

    /**
     * A pulling peer that already has all the reported chunks uses the report only to estimate their rarity. Such
     * reports are sent only once in this many intervals, unless the peer pushes stripes to this node.
     */
    private static final int NON_URGENT_INTERVALS = 8;

    private final TransferState state;
    private long lastFlushNanos;
    private int flushCount;
    private long reportedBytes;
    private boolean isTimerStarted;

    ProgressNotifier(TransferState state) {
        this.state = state;
    }

    void update() {
        if (!isTimerStarted) {
            isTimerStarted = true;
            lastFlushNanos = state.nowNanos;
        }
        if (state.nowNanos < nextWakeNanos()) {
            return;
        }
        lastFlushNanos = state.nowNanos;
        flushCount++;
        for (BulkPeer link : state.links.values()) {
            if (hasChunksToReport(link) && (flushCount % NON_URGENT_INTERVALS == 0 || isUrgent(link))) {
                flush(state, link);
            }
        }
        if (hasProgressToReport()) {
            reportedBytes = state.chunks.verifiedBytes();
            state.emit(new TransferEffect.Progressed(new MemberState.Receiving(reportedBytes)));
        }
    }

    /**
     * Discards the progress that has not been reported yet. Called when this node reports its final result,
     * because a later progress report would override that result.
     */
    void discardPendingProgress() {
        reportedBytes = state.chunks.verifiedBytes();
    }

    long nextWakeNanos() {
        return hasAnythingToReport() ? lastFlushNanos + TransferSettings.HAVE_INTERVAL.toNanos() : TreeProtocol.NEVER;
    }

    private boolean hasAnythingToReport() {
        if (hasProgressToReport()) {
            return true;
        }
        for (BulkPeer link : state.links.values()) {
            if (hasChunksToReport(link)) {
                return true;
            }
        }
        return false;
    }

    /** Reports at once to all upstreams, because they may be about to push chunks that this node already has. */
    static void flushToUpstreams(TransferState state) {
        state.links.values().stream().filter(state::isUpstream).forEach(link -> flush(state, link));
    }

    /** Reports to one peer at once. Returns false if there were too many ranges to report all of them. */
    static boolean flush(TransferState state, BulkPeer link) {
        BitSet due = chunksToReport(state, link);
        if (link.canExchangePulls
                && (link.isPulling() || !state.puller.stripes().isEmpty())
                && !state.pureRelay
                && !due.isEmpty()
                && due.cardinality() <= HAVE_LIST_CHUNKS_MAX) {
            List<Integer> indexes = due.stream().boxed().toList();
            state.send(link, new BulkFrame.HaveList(indexes));
            indexes.forEach(link.unreported::clear);
            return true;
        }
        int first = due.nextSetBit(0);
        for (int ranges = 0; first >= 0 && ranges < RANGES_MAX; ranges++) {
            int end = endOfRange(state, link, first);
            state.send(link, new BulkFrame.Have(first, end - 1));
            link.unreported.clear(first, end);
            first = due.nextSetBit(end);
        }
        return first < 0;
    }

    /**
     * Returns the chunks to report to the peer. Callers must not modify the set. This method runs for every event that
     * the {@link TransferCore} handles, and may have to exclude thousands of pushed chunks, so it uses only bulk set
     * operations.
     */
    private static BitSet chunksToReport(TransferState state, BulkPeer link) {
        // A peer whose link lags is about to pull, and must also know the available chunks of the pushed stripes.
        if (link.unreported.isEmpty() || !link.downstream.isPushing() || link.sentStatus.lagging()) {
            return link.unreported;
        }
        BitSet due = new BitSet();
        if (!link.downstream.pushesAll()) {
            due.or(link.unreported);
            due.andNot(link.downstream.ofPushedStripes(state.header.chunkCount()));
        }
        return due;
    }

    /**
     * Returns the exclusive end of the range of chunks to report that begins at {@code first}. Except at a pure relay,
     * the range extends over verified chunks that were already reported. This merges the short ranges that interleaved
     * stripes would otherwise produce.
     */
    private static int endOfRange(TransferState state, BulkPeer link, int first) {
        return state.pureRelay
                ? link.unreported.nextClearBit(first)
                : state.chunks.verified().nextClearBit(first);
    }

    private boolean hasProgressToReport() {
        return !state.isSource && !state.pureRelay && !state.over && state.chunks.verifiedBytes() != reportedBytes;
    }

    private boolean isUrgent(BulkPeer link) {
        if (!link.isPulling() || state.isUpstream(link)) {
            return true;
        }
        BitSet useful = (BitSet) link.unreported.clone();
        useful.andNot(link.peerHas);
        return !useful.isEmpty();
    }

    private boolean hasChunksToReport(BulkPeer link) {
        return !link.unreported.isEmpty() && !chunksToReport(state, link).isEmpty();
    }
}
