package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.BitSet;

/**
 * Keeps neighbours from sending chunks that this node may have on disk, until the data on disk has been compared with
 * the chunks' digests. Otherwise a fast network would deliver all of these chunks before a busy disk has returned the
 * first one.
 *
 * <p>An upstream sends its chunks in ascending order, so it is granted credit only for the chunks before the first one that
 * may be on disk. After {@code banyan.bulk.compare-patience} without progress, the node accepts all chunks while the
 * comparison continues.
 */
final class HoldBack {
    private final TransferState state;
    private final long timeoutNanos;
    private BitSet mayBeOnDisk = new BitSet();
    private long lastProgressNanos;

    HoldBack(TransferState state) {
        this.state = state;
        this.timeoutNanos = state.settings.comparePatience().toNanos();
    }

    void setHeldBack(BitSet chunks) {
        mayBeOnDisk = (BitSet) chunks.clone();
        restartTimeout();
    }

    /** Restarts the timeout after a digest page or chunk has arrived, or local data has been compared. */
    void restartTimeout() {
        lastProgressNanos = state.nowNanos;
    }

    /** Stops holding back chunks once the timeout has expired. */
    void update() {
        if (state.nowNanos - lastProgressNanos >= timeoutNanos) {
            mayBeOnDisk.clear();
        }
    }

    /** Whether any unverified chunk is still held back. Also drops the verified chunks from the held-back set. */
    boolean isActive() {
        mayBeOnDisk.andNot(state.chunks.verified());
        return !mayBeOnDisk.isEmpty();
    }

    /** Whether the chunk must not be requested yet, because it might be on disk. */
    boolean isHeldBack(int index) {
        return mayBeOnDisk.get(index);
    }

    /**
     * Returns the credit that an upstream may have for the given stripes. Of the chunks in these stripes that this node
     * has not received, the credit covers those before the first one that may be on disk.
     *
     * @param maxBytes the credit if none of these chunks may be on disk
     * @return bytes, at most {@code maxBytes}
     */
    long pushableBytes(StripeSet stripes, long maxBytes) {
        if (mayBeOnDisk.isEmpty()) {
            return maxBytes;
        }
        BitSet received = state.chunks.received();
        long bytes = 0;
        for (int index = received.nextClearBit(0);
                index < state.header.chunkCount() && bytes < maxBytes;
                index = received.nextClearBit(index + 1)) {
            if (stripes.has(index)) {
                if (mayBeOnDisk.get(index)) {
                    return bytes;
                }
                bytes += state.header.chunkBytes();
            }
        }
        return maxBytes;
    }

    /** When the timeout expires, or {@link TreeProtocol#NEVER} if nothing is held back. */
    long nextWakeNanos() {
        return mayBeOnDisk.isEmpty() ? TreeProtocol.NEVER : lastProgressNanos + timeoutNanos;
    }
}
