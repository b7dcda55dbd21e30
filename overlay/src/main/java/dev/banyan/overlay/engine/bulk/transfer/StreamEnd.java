package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the end of piped input. The source announces the end, which gives the length of the file, and each member
 * forwards the announcement to its neighbours at once. Until a member knows the end, it rejects a last chunk that is shorter
 * than the others, and cannot complete the file.
 */
final class StreamEnd {
    private final TransferState state;
    private BulkFrame.@Nullable End end;

    StreamEnd(TransferState state) {
        this.state = state;
    }

    /** Whether this node knows the length of the file. It always does, except for piped input. */
    boolean isKnown() {
        return end != null || state.header.kind().announcesLength();
    }

    /** Applies the end of piped input. Returns the reason if the frame is invalid, and otherwise empty. */
    Optional<String> applyEndFrame(BulkFrame.End frame) {
        TransferHeader header = state.header;
        if (header.kind().announcesLength()) {
            return Optional.of("it sent an end-of-stream frame for a transfer of known length");
        }
        if (end != null) {
            return frame.equals(end)
                    ? Optional.empty()
                    : Optional.of("it sent " + frame + ", which contradicts " + end);
        }
        if (frame.fileBytes() > header.fileBytes()) {
            return Optional.of("it ended a stream of at most " + header.fileBytes() + " bytes at " + frame.fileBytes());
        }
        TransferHeader exactHeader = header.withExactLength(frame.fileBytes());
        if (contradictsReceivedData(exactHeader)) {
            return Optional.of("it ended the stream at " + frame.fileBytes() + " bytes, but more has been received");
        }
        end = frame;
        state.setExactLength(exactHeader);
        state.emit(new TransferEffect.StreamEnds(frame));
        return Optional.empty();
    }

    private boolean contradictsReceivedData(TransferHeader exactHeader) {
        int last = exactHeader.chunkCount() - 1;
        boolean receivedLastChunkIsTooLong = state.chunks.isReceived(Math.max(0, last))
                && exactHeader.fileBytes() < (long) exactHeader.chunkCount() * exactHeader.chunkBytes();
        return state.chunks.received().length() > exactHeader.chunkCount()
                || state.pages.length() > exactHeader.pageCount()
                || receivedLastChunkIsTooLong;
    }

    void sendToAllPeers() {
        if (end != null) {
            state.links.values().forEach(this::sendTo);
        }
    }

    /** Sends the end to the peer, if the end is known and the peer has not been sent it yet. */
    void sendTo(BulkPeer link) {
        if (end != null && !link.pipedInputEndSent) {
            link.pipedInputEndSent = true;
            state.send(link, end);
        }
    }
}
