package dev.banyan.overlay.engine.bulk.transfer;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * In a transfer that has no plan, keeps the source from sending chunks twice after a repair of the group's tree.
 *
 * <p>When a repair connects this node to the source, other members often have chunks that this node lacks. One example
 * is this node's previous upstream, whose process might merely be paused. This node therefore leaves the new link
 * unused for a
 * <em>grace period</em>, in which it waits for links to such members. For a limited time after that, it prefers a
 * neighbour to the source if that neighbour offers missing chunks. The node is <em>catching up</em> from the start of
 * the grace period until that time is over.
 */
final class CatchUp {
    /** An unplanned transfer has only this stripe. */
    private static final int STRIPE = 0;

    /** There is no grace period if fewer bytes are lacking, because sending them twice costs less than waiting. */
    private static final long REMAINDER_BYTES_MIN = 1 << 20;

    /**
     * How long a neighbour is preferred over the source after the grace period, as a multiple of {@link #graceNanos}.
     * The time is limited because the neighbour may be much slower than the source.
     */
    private static final int CATCH_UP_GRACE_FACTOR = 15;

    private final TransferState state;
    private final long graceNanos;
    private final long silentUpstreamWaitNanos;

    private @Nullable BulkPeer sourceLink;
    private @Nullable BulkPeer lastUpstream;
    private boolean isCatchingUp;
    private boolean expectsInitialSourceLink;
    private long firstUpdateNanos = Long.MAX_VALUE;
    private long receivedBytesAtGraceStart = -1;
    private long graceEndsNanos = Long.MIN_VALUE;

    /**
     * Creates the state for one transfer.
     *
     * @param announcedBySource whether this node learnt of the transfer directly from the source, so that its first
     *     link to the source does not indicate a repair
     * @param graceNanos the minimum length of a grace period
     * @param silentUpstreamWaitNanos how long this node waits for a previous upstream that has gone silent, counted from the last
     *     chunk
     */
    CatchUp(TransferState state, boolean announcedBySource, long graceNanos, long silentUpstreamWaitNanos) {
        this.state = state;
        this.expectsInitialSourceLink = announcedBySource;
        this.graceNanos = graceNanos;
        this.silentUpstreamWaitNanos = silentUpstreamWaitNanos;
    }

    /**
     * Starts a grace period if a repair has created a new link to the source. There is no grace period at a pure relay, or if
     * fewer than {@link #REMAINDER_BYTES_MIN} bytes are lacking.
     *
     * @param current this node's current upstream; null if it has none
     */
    void update(@Nullable BulkPeer current) {
        firstUpdateNanos = Math.min(firstUpdateNanos, state.nowNanos);
        lastUpstream = current == null ? lastUpstream : current;
        if (state.header.isPlanned() || (sourceLink != null && state.links.containsKey(sourceLink.number))) {
            return;
        }
        sourceLink = state.links.values().stream()
                .filter(link -> link.toSource)
                .findFirst()
                .orElse(null);
        if (sourceLink == null) {
            return;
        }
        boolean isOrphan = !expectsInitialSourceLink && (current == null || current.suspected);
        boolean isRepair = isOrphan || state.counters.receivedBytes > 0;
        expectsInitialSourceLink = false;
        // Start another grace period only if data has arrived since the last one began. Otherwise a flapping link would
        // renew the grace period indefinitely.
        if (isRepair && state.counters.receivedBytes > receivedBytesAtGraceStart && isRemainderLarge()) {
            receivedBytesAtGraceStart = state.counters.receivedBytes;
            isCatchingUp = true;
            graceEndsNanos = state.nowNanos + graceNanos;
            if (isUpstreamSilent()) {
                // Before the first chunk, measure the wait for the silent upstream from now. Measured from the start of
                // the transfer, it might already be over, because the first chunk can take many seconds to arrive on
                // busy machines.
                long fromNanos = state.counters.receivedBytes > 0 ? lastProgressNanos() : state.nowNanos;
                graceEndsNanos = Math.max(graceEndsNanos, fromNanos + silentUpstreamWaitNanos);
            }
        }
    }

    /**
     * Whether the previous upstream has gone silent and is not the source. A crash would have closed its link, so it
     * might merely be paused, and might hold chunks that the source has already sent. If this node has never had an
     * upstream, returns whether the idle timeout has passed without a chunk.
     */
    private boolean isUpstreamSilent() {
        long idleAtNanos = lastProgressNanos() + state.settings.upstreamIdle().toNanos();
        boolean isIdle = state.nowNanos >= idleAtNanos;
        return lastUpstream == null ? isIdle : !lastUpstream.toSource && (lastUpstream.suspected || isIdle);
    }

    private long lastProgressNanos() {
        return Math.max(firstUpdateNanos, state.lastArrivalNanos[STRIPE]);
    }

    private boolean isRemainderLarge() {
        return !state.pureRelay
                && state.bytesOf(state.chunks.lackingCount(), state.chunks::lacks) >= REMAINDER_BYTES_MIN;
    }

    /** Returns the end of the latest grace period, or {@link Long#MIN_VALUE} if none has started. */
    long graceEndsNanos() {
        return graceEndsNanos;
    }

    /**
     * Returns the upstream to use, which is normally {@code chosen}. If this node is catching up and {@code chosen} is
     * the source, returns instead a neighbour that offers chunks that this node lacks, if one passes {@link
     * #mayReplaceSource}. Unless that neighbour is already the upstream, it must offer more such chunks than this node
     * may request at once. A neighbour that offers chunks but stops sending them is marked as stalled, and is not
     * preferred again. When catching up ends ({@link #CATCH_UP_GRACE_FACTOR}), the node returns to the source.
     *
     * @param current this node's current upstream; null if it has none
     * @param chosen the upstream that the caller would otherwise use
     */
    @Nullable
    BulkPeer overrideUpstream(@Nullable BulkPeer current, @Nullable BulkPeer chosen) {
        if (isCatchingUp && state.nowNanos >= graceEndsNanos + CATCH_UP_GRACE_FACTOR * graceNanos) {
            isCatchingUp = false;
            return sourceLink != null && sourceLink.isUsable() ? sourceLink : chosen;
        }
        if (!isCatchingUp || state.pureRelay || chosen == null || !chosen.toSource) {
            return chosen;
        }
        BitSet missing = state.chunks.missing();
        if (current != null && current != chosen && current.offeredCount(missing) > 0) {
            if (mayReplaceSource(current) && state.nowNanos < stallDeadlineNanos()) {
                return current;
            }
            current.stalled |= !current.suspected;
        }
        return state.links.values().stream()
                .filter(this::mayReplaceSource)
                .filter(link -> link.offeredCount(missing) > TransferSettings.REQUEST_WINDOW)
                .findFirst()
                .orElse(chosen);
    }

    /**
     * Returns the time from which the current upstream counts as stalled. A busy neighbour may be silent for the length
     * of a grace period.
     */
    private long stallDeadlineNanos() {
        return state.lastActiveNanos[STRIPE] + graceNanos;
    }

    private boolean mayReplaceSource(BulkPeer link) {
        return link.isUsable()
                && !link.stalled
                && !link.remote
                && !link.toSource
                && !state.faultyPeers.contains(link.peer);
    }
}
