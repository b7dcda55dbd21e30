package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Optional;
import java.util.TreeMap;

/** Accepts or drops incoming chunks and digest pages. A protocol violation also closes the link. */
final class Intake {
    /** This node abandons its copy when one chunk's failure count reaches this multiple of {@code BAD_CHUNK_LIMIT}. */
    private static final int CHUNK_FAILURES_FACTOR = 10;

    private final TransferState state;
    private final Repairs repairs;
    private final AccessMeter meter;
    /** The number of failed verifications by chunk index. A valid copy of a chunk removes its entry. */
    private final TreeMap<Integer, Integer> failureCounts = new TreeMap<>();

    Intake(TransferState state, Repairs repairs, AccessMeter meter) {
        this.state = state;
        this.repairs = repairs;
        this.meter = meter;
    }

    /** Handles a received digest page, and returns whether it is kept. */
    boolean acceptPage(int linkNumber, int page, int bytes, long handle) {
        BulkPeer link = state.links.get(linkNumber);
        if (link == null) {
            return drop(handle, TransferEffect.DropReason.LINK_CLOSED);
        }
        if (page < 0 || page >= state.header.pageCount() || bytes != state.header.pageBytes(page)) {
            String what = "page " + page + " of " + state.header.pageCount() + " with " + bytes + " bytes";
            state.closeForProtocolError(link, what);
            return drop(handle, TransferEffect.DropReason.PROTOCOL_ERROR);
        }
        if (state.recovering) {
            return drop(handle, TransferEffect.DropReason.NOT_WANTED);
        }
        link.peerPages.set(page);
        state.restartSilenceTimeout(link);
        if (state.pages.get(page)) {
            return drop(handle, TransferEffect.DropReason.DUPLICATE);
        }
        state.pages.set(page);
        state.emit(new TransferEffect.KeepPage(page, handle));
        return true;
    }

    /** Handles a received chunk, and returns whether it is passed on for verification. */
    boolean acceptChunk(int linkNumber, int index, int bytes, int wireBytes, long handle) {
        BulkPeer link = state.links.get(linkNumber);
        if (link == null) {
            state.counters.strayBytes += bytes;
            return drop(handle, TransferEffect.DropReason.LINK_CLOSED);
        }
        Optional<String> violation = protocolViolation(link, index, bytes);
        if (violation.isPresent()) {
            state.closeForProtocolError(link, violation.get());
            return drop(handle, TransferEffect.DropReason.PROTOCOL_ERROR);
        }
        link.usedCreditBytes += link.pulls.recordArrival(index, state.nowNanos) ? 0 : bytes;
        state.inboundAllowance.refund(link, bytes - wireBytes);
        recordIfPushed(link, state.stripeOf(index));
        link.peerHas.set(index);
        link.unreported.clear(index);
        link.downstream.remove(index);
        state.counters.receivedBytes += bytes;
        meter.recordReceived(wireBytes);
        if (state.chunks.isReceived(index)) {
            state.counters.duplicateBytes += bytes;
            return drop(handle, TransferEffect.DropReason.DUPLICATE);
        }
        if (!state.chunks.lacks(index)) {
            state.counters.strayBytes += bytes;
            return drop(handle, TransferEffect.DropReason.NOT_WANTED);
        }
        state.chunksToRetry.remove(index);
        repairs.arrived(index, linkNumber);
        state.puller.received(index);
        state.chunks.addToReceivedSet(index, linkNumber);
        state.emit(new TransferEffect.Verify(index, handle, !state.pureRelay));
        return true;
    }

    private void recordIfPushed(BulkPeer link, int stripe) {
        if (state.upstreams[stripe] == link) {
            state.recordUpstreamArrival(stripe);
            link.lastPushArrivalNanos = state.nowNanos;
        }
    }

    private Optional<String> protocolViolation(BulkPeer link, int index, int bytes) {
        if (index < 0 || index >= state.header.chunkCount()) {
            return Optional.of("it sent chunk " + index + " of " + state.header.chunkCount());
        }
        if (bytes != state.header.chunkLength(index)) {
            return Optional.of("it sent chunk " + index + " with " + bytes + " bytes instead of "
                    + state.header.chunkLength(index));
        }
        if (bytes > link.creditBytes() && !link.pulls.outstanding.containsKey(index)) {
            return Optional.of("it exceeded its credit of " + link.grantedBytes + " bytes");
        }
        if (!state.pages.get(state.header.pageOf(index))) {
            return Optional.of("it sent chunk " + index + " before its digest page");
        }
        return Optional.empty();
    }

    /**
     * Handles a chunk with a wrong digest. The chunk is requested again, from another peer if possible. A link on which
     * {@code BAD_CHUNK_LIMIT} such chunks have arrived is closed.
     *
     * @return the reason to abandon the copy if the chunk has failed so often that the expected digest itself may be
     *     wrong; otherwise empty
     */
    Optional<String> onVerificationFailed(int index) {
        int from = state.chunks.markRejected(index);
        state.counters.rejectedChunks++;
        state.chunksToRetry.put(index, from);
        BulkPeer link = state.links.get(from);
        int failureCount = failureCounts.merge(index, 1, Integer::sum);
        if (failureCount >= CHUNK_FAILURES_FACTOR * TransferSettings.BAD_CHUNK_LIMIT) {
            failureCounts.remove(index);
            return Optional.of("chunk " + index + " failed verification " + failureCount + " times"
                    + (link == null ? "" : ", most recently from " + link.peer) + "; send the file again");
        }
        if (link != null) {
            recordBadChunk(link, index);
        }
        return Optional.empty();
    }

    /** Resets the failure count of a chunk that has passed verification. */
    void onVerified(int index) {
        failureCounts.remove(index);
    }

    private void recordBadChunk(BulkPeer link, int index) {
        link.corruptChunks.set(index);
        link.badChunkCount++;
        if (link.badChunkCount >= TransferSettings.BAD_CHUNK_LIMIT) {
            state.closeLink(
                    link,
                    TransferEffect.CloseCause.BAD_CHUNKS,
                    link.peer + " sent " + link.badChunkCount + " chunks with a wrong digest");
        }
    }

    private boolean drop(long handle, TransferEffect.DropReason reason) {
        TransferEffect.DropReason why = state.over ? TransferEffect.DropReason.TRANSFER_OVER : reason;
        state.emit(new TransferEffect.Drop(handle, why));
        return false;
    }
}
