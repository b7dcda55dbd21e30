package dev.banyan.overlay.bulk.transfer;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a stream ends. The source says it once it knows, and each member tells its neighbours at once: a shorter last chunk would be refused
 * before that, and nobody has the whole file without it.
 */
final class StreamEnd {
    private final TransferState state;
    private BulkFrame.@Nullable End end;

    StreamEnd(TransferState state) {
        this.state = state;
    }

    /** Whether the length of the file is known here; of a file that is no stream it always is. */
    boolean isKnown() {
        return end != null || state.header.kind().announcesLength();
    }

    /**
     * Somebody says where the stream ends.
     *
     * @return why that cannot be; empty if it can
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

    /** Tells all neighbours that have not been told. */
    void update() {
        if (end != null) {
            state.links.values().forEach(this::tell);
        }
    }

    /** Tells a neighbour, if there is anything to tell and it has not been told. */
    void tell(BulkPeer link) {
        if (end != null && !link.toldEnd) {
            link.toldEnd = true;
            state.send(link, end);
        }
    }
}
