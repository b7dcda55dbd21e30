package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.BitSet;

/**
 * Keeps neighbours from sending chunks that this node may have on disk, until they are compared with the digests. Otherwise a fast network
 * brings all of them before a busy disk has returned the first one.
 *
 * <p>An upstream pushes the lowest chunk first, so this node grants it only the chunks below the first one that may be here. If nothing
 * comes and nothing is found for {@code compare-patience}, the node takes all chunks, and goes on comparing.
 */
final class HoldBack {
    private final TransferState state;
    private final long patienceNanos;
    private BitSet mayHave = new BitSet();
    private long progressNanos;

    HoldBack(TransferState state) {
        this.state = state;
        this.patienceNanos = state.settings.comparePatience().toNanos();
    }

    /** Replaces the chunks that may be here. */
    void set(BitSet chunks) {
        mayHave = (BitSet) chunks.clone();
        progressed();
    }

    /** Restarts the patience: a page or a chunk has come, or chunks were compared. */
    void progressed() {
        progressNanos = state.nowNanos;
    }

    /** Holds nothing back any more once the patience is over. */
    void update() {
        if (state.nowNanos - progressNanos >= patienceNanos) {
            mayHave.clear();
        }
    }

    /** Whether any chunk that this node lacks may be here. */
    boolean isActive() {
        mayHave.andNot(state.chunks.verified());
        return !mayHave.isEmpty();
    }

    /** Whether the chunk may be here, so that nobody is to be asked for it yet. */
    boolean holds(int index) {
        return mayHave.get(index);
    }

    /**
     * How much an upstream may push: the chunks that this node lacks of the stripes, up to the first one that may be here.
     *
     * @param mostBytes the grant if nothing is held back
     * @return bytes, at most {@code mostBytes}
     */
    long pushableBytes(StripeSet stripes, long mostBytes) {
        if (mayHave.isEmpty()) {
            return mostBytes;
        }
        BitSet inHand = state.chunks.inHand();
        long bytes = 0;
        for (int index = inHand.nextClearBit(0);
                index < state.header.chunkCount() && bytes < mostBytes;
                index = inHand.nextClearBit(index + 1)) {
            if (stripes.has(index)) {
                if (mayHave.get(index)) {
                    return bytes;
                }
                bytes += state.header.chunkBytes();
            }
        }
        return mostBytes;
    }

    /** When the patience is over, or {@link TreeProtocol#NEVER} if nothing is held back. */
    long nextWakeNanos() {
        return mayHave.isEmpty() ? TreeProtocol.NEVER : progressNanos + patienceNanos;
    }
}
