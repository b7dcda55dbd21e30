package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the end of <em>piped input</em>, a file that its source sends while it is still reading it from a pipe. The
 * source announces the end, which gives the length of the file, and each member forwards it to its neighbours at once.
 * Until a member knows the end, it rejects a last chunk that is shorter than the others, and cannot complete the file.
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

    /**
     * Applies the end of piped input, as reported by a peer or, at the source, by {@link TransferCore#streamEnded}.
     *
     * @return the reason why the frame is invalid; empty if it is valid
     */
    Optional<String> heard(BulkFrame.End word) {
        TransferHeader header = state.header;
        if (header.kind().announcesLength()) {
            return Optional.of("it sent an end-of-stream frame for a transfer of known length");
        }
        if (end != null) {
            return word.equals(end) ? Optional.empty() : Optional.of("it sent " + word + ", which contradicts " + end);
        }
        if (word.fileBytes() > header.fileBytes()) {
            return Optional.of("it ended a stream of at most " + header.fileBytes() + " bytes at " + word.fileBytes());
        }
        TransferHeader exact = header.endingAt(word.fileBytes());
        if (contradictsWhatIsHere(exact)) {
            return Optional.of("it ended the stream at " + word.fileBytes() + " bytes, but more has been received");
        }
        end = word;
        state.endsAt(exact);
        state.emit(new TransferEffect.StreamEnds(word));
        return Optional.empty();
    }

    private boolean contradictsWhatIsHere(TransferHeader exact) {
        int last = exact.chunkCount() - 1;
        boolean lastIsLonger = state.chunks.isInHand(Math.max(0, last))
                && exact.fileBytes() < (long) exact.chunkCount() * exact.chunkBytes();
        return state.chunks.inHand().length() > exact.chunkCount()
                || state.pages.length() > exact.pageCount()
                || lastIsLonger;
    }

    /** Forwards the end, once it is known, to every neighbour that has not been sent it. */
    void update() {
        if (end != null) {
            state.links.values().forEach(this::tell);
        }
    }

    /** Sends the end to the peer, if the end is known and the peer has not been sent it yet. */
    void tell(BulkPeer link) {
        if (end != null && !link.toldEnd) {
            link.toldEnd = true;
            state.send(link, end);
        }
    }
}
