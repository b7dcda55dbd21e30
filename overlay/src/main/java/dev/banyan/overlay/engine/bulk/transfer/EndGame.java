package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.BitSet;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps one slow neighbour from delaying the end game, the phase in which only the last few chunks are lacking. This
 * class identifies the chunks that their upstream is late in pushing, so that {@link Repairs} can request them from a second
 * neighbour. The first copy to arrive is used, and the upstreams are notified at once so that they do not send another.
 *
 * <p>The deadline of a chunk is derived from the average interval between chunks over the whole transfer. Recent
 * intervals would not work: an upstream that has been slow for a while would never appear late.
 */
final class EndGame {
    /** The end game covers at most 1/32 of the chunks, so little is wasted even if all of them arrive twice. */
    private static final int CHUNK_COUNT_DIVISOR = 32;
    /**
     * A chunk is late after this multiple of the time that the remaining chunks of its stripe take at the average rate,
     * but never sooner than {@link TransferSettings#upstreamIdle}.
     */
    private static final int LATE_FACTOR = 3;

    /** The link of the upstream that should push a chunk, and the time at which the chunk becomes late. */
    private record Deadline(int link, long lateNanos) {}

    private final TransferState state;
    private final TreeMap<Integer, Deadline> deadlines = new TreeMap<>();
    /** The chunks being verified that were both due from their upstream and requested from a neighbour. */
    private final BitSet expectedTwice = new BitSet();

    private long receivedChunkCount;
    /**
     * The start of the period over which the average interval between chunks is measured. It lies just before the
     * arrival of the first chunk, and is moved forward by any time that this node spends without an upstream. The
     * period ends at {@link #lastArrivalNanos}, the arrival of the latest chunk.
     */
    private long averagingStartNanos;

    private long lastArrivalNanos;
    private long updatedNanos;
    private boolean lacksUpstream;

    EndGame(TransferState state) {
        this.state = state;
    }

    /** Updates the deadlines of the lacking chunks. A chunk gets a new deadline when its upstream changes. */
    void update() {
        updateAveragingPeriod();
        if (!hasBegun()) {
            deadlines.clear();
            return;
        }
        BitSet lacking = state.chunks.lacking();
        deadlines.keySet().removeIf(index -> !lacking.get(index));
        lacking.stream().forEach(this::update);
    }

    private void updateAveragingPeriod() {
        long count = state.counters.receivedBytes / state.header.chunkBytes();
        if (count > receivedChunkCount) {
            receivedChunkCount = count;
            lastArrivalNanos = state.nowNanos;
        }
        if (lacksUpstream || count == 0) {
            averagingStartNanos += state.nowNanos - updatedNanos;
            lastArrivalNanos = Math.max(lastArrivalNanos, averagingStartNanos);
        }
        updatedNanos = state.nowNanos;
        lacksUpstream = !state.hasUpstream();
    }

    /**
     * Whether the end game has begun. At least as many chunks must have arrived as are lacking, so that the rate is
     * known. A pure relay has no end game, because it lacks only the chunks that its peers currently need. Their number
     * can be small at any point of the transfer.
     */
    private boolean hasBegun() {
        int count = state.chunks.lackingCount();
        int endGameChunks = Math.min(state.settings.endGameChunks(), state.header.chunkCount() / CHUNK_COUNT_DIVISOR);
        return count > 0 && count <= endGameChunks && count <= receivedChunkCount && !state.pureRelay;
    }

    private void update(int index) {
        BulkPeer upstream = state.upstreams[state.stripeOf(index)];
        Deadline deadline = deadlines.get(index);
        if (upstream == null || upstream.corruptChunks.get(index)) {
            deadlines.remove(index);
        } else if (deadline == null || deadline.link() != upstream.number) {
            deadlines.put(index, new Deadline(upstream.number, state.nowNanos + timeoutNanos(state.stripeOf(index))));
        }
    }

    /** Returns the timeout for the remaining chunks of the stripe. */
    private long timeoutNanos(int stripe) {
        long stripeIntervalNanos = (lastArrivalNanos - averagingStartNanos) / receivedChunkCount * state.stripeCount();
        return Math.max(
                state.settings.upstreamIdle().toNanos(),
                LATE_FACTOR * stripeIntervalNanos * state.chunks.lackingCountOf(stripe));
    }

    /**
     * Returns the late chunks that have not been requested. They are in descending order: the upstreams push in
     * ascending order, so the highest chunk is the least likely to arrive twice.
     */
    NavigableSet<Integer> lateChunks() {
        TreeSet<Integer> late = new TreeSet<>(Comparator.reverseOrder());
        deadlines.forEach((index, deadline) -> {
            boolean isRequested = state.chunks.requests().containsKey(index) || state.chunksToRetry.containsKey(index);
            if (!isRequested && isLate(index, deadline.link())) {
                late.add(index);
            }
        });
        return late;
    }

    /**
     * Whether the link is the chunk's upstream and has missed the chunk's deadline. A late upstream will still push
     * the chunk, so it need not be sent a request.
     */
    boolean isLate(int index, int link) {
        Deadline deadline = deadlines.get(index);
        return deadline != null && deadline.link() == link && deadline.lateNanos() <= state.nowNanos;
    }

    /** Records the arrival of a lacking chunk, before its verification. */
    void onChunkArrived(int index) {
        expectedTwice.set(
                index, deadlines.containsKey(index) && state.chunks.requests().containsKey(index));
    }

    /** Notifies the upstreams at once if a valid chunk was expected from two neighbours, to prevent a duplicate. */
    void onChunkVerified(int index) {
        if (expectedTwice.get(index)) {
            expectedTwice.clear(index);
            ProgressNotifier.flushToUpstreams(state);
        }
    }

    long nextWakeNanos() {
        long next = TreeProtocol.NEVER;
        for (Deadline deadline : deadlines.values()) {
            if (deadline.lateNanos() > state.nowNanos) {
                next = Math.min(next, deadline.lateNanos());
            }
        }
        return next;
    }
}
