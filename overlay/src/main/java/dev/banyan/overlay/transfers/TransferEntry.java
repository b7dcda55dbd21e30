package dev.banyan.overlay.transfers;

import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferStatus.Outcome;
import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.overlay.bulk.TransferSnapshot;
import dev.banyan.overlay.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.bulk.transfer.HookRun;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * What the API shows of one transfer. Each change makes a new entry.
 *
 * @param directory where the file appears; empty at the source and at a node that only relays
 * @param ended how it ended at this node, where the results of the receivers do not tell
 * @param figures the latest; empty until there are some
 * @param results at the source: what is known of the receivers; empty until something is
 * @param hook what became of this node's own; empty if none runs for the file
 */
record TransferEntry(
        TransferHeader header,
        boolean source,
        Optional<Path> directory,
        State state,
        String detail,
        Optional<Outcome> ended,
        Optional<TransferSnapshot> figures,
        Optional<TransferOutcome> results,
        long limitBitsPerSecond,
        Optional<HookRun> hook) {
    static TransferEntry begun(TransferHeader header, boolean source, Optional<Path> directory) {
        return new TransferEntry(
                header,
                source,
                directory,
                source ? State.SENDING : State.RECEIVING,
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                Optional.empty());
    }

    TransferEntry with(TransferSnapshot newest) {
        return new TransferEntry(
                header,
                source,
                directory,
                state,
                detail,
                ended,
                Optional.of(newest),
                results,
                limitBitsPerSecond,
                hook);
    }

    TransferEntry with(TransferOutcome newest) {
        return new TransferEntry(
                header,
                source,
                directory,
                state,
                detail,
                ended,
                figures,
                Optional.of(newest),
                limitBitsPerSecond,
                hook);
    }

    TransferEntry with(HookRun newest) {
        return new TransferEntry(
                header,
                source,
                directory,
                state,
                detail,
                ended,
                figures,
                results,
                limitBitsPerSecond,
                Optional.of(newest));
    }

    TransferEntry withLimit(long bitsPerSecond) {
        return new TransferEntry(
                header, source, directory, state, detail, ended, figures, results, bitsPerSecond, hook);
    }

    /** This node has the whole file; at the source: what became of all receivers is known. */
    TransferEntry completed() {
        Optional<Outcome> here = source ? Optional.empty() : Optional.of(Outcome.COMPLETE);
        return in(State.COMPLETE, "", here);
    }

    /** This node cannot read or store the file. */
    TransferEntry failed(String reason) {
        return in(State.FAILED, reason, Optional.of(Outcome.FAILED));
    }

    /** Nobody gets the file from this transfer any more. */
    TransferEntry over(String reason) {
        return switch (state) {
            case SENDING, RECEIVING -> in(State.ENDED, reason, Optional.of(Outcome.CANCELLED));
            case COMPLETE, FAILED, ENDED -> in(State.ENDED, detail, ended);
        };
    }

    private TransferEntry in(State newState, String newDetail, Optional<Outcome> newEnd) {
        return new TransferEntry(
                header, source, directory, newState, newDetail, newEnd, figures, results, limitBitsPerSecond, hook);
    }

    boolean isOver() {
        return state == State.ENDED;
    }

    /** How it ended, as far as that is known. */
    Optional<Outcome> outcome() {
        boolean counted = ended.isEmpty() && (state == State.COMPLETE || isOver());
        return counted ? results.map(this::counted) : ended;
    }

    /** Who came late and is still at it has not failed yet. */
    private Outcome counted(TransferOutcome known) {
        boolean missing = !known.absent().isEmpty()
                || known.unverified().stream()
                        .anyMatch(entry -> isOver() || entry.state().isFinal());
        if (missing) {
            return Outcome.PARTIAL;
        }
        return known.verifiedCount() == 0 ? Outcome.NOBODY : Outcome.COMPLETE;
    }

    /** How far each receiver is; none at other nodes than the source. */
    List<RecipientStatus> recipients() {
        return results.map(known ->
                        RecipientResults.stands(fileBytes(), known, isOver(), detail.isEmpty() ? "finished" : detail))
                .orElse(List.of());
    }

    TransferStatus status() {
        boolean whole = source || ended.equals(Optional.of(Outcome.COMPLETE));
        long sent = figure(TransferSnapshot::sentBytes);
        return new TransferStatus(
                header.id().toString(),
                header.id().source(),
                header.fileName(),
                fileBytes(),
                whole ? fileBytes() : figure(TransferSnapshot::verifiedBytes),
                figure(TransferSnapshot::resumedBytes),
                state,
                figure(s -> s.stats().receivedBytes()),
                figure(s -> s.stats().duplicateBytes()),
                figure(s -> s.stats().rejectedChunks()),
                sent,
                limitBitsPerSecond,
                (int) figure(TransferSnapshot::links),
                figures.map(TransferSnapshot::longestGap).orElse(Duration.ZERO),
                detail,
                outcome(),
                results.map(known -> RecipientResults.progress(fileBytes(), known, sent)),
                header.kind().isDirectory(),
                !isOver()
                        && !header.kind().announcesLength()
                        && figures.map(TransferSnapshot::growing).orElse(true),
                hook.map(RecipientResults::told));
    }

    /** Size of the file; of a stream that has not ended, what this node knows of it. */
    long fileBytes() {
        return header.kind().announcesLength() ? header.fileBytes() : figure(TransferSnapshot::fileBytes);
    }

    private long figure(ToLongFunction<TransferSnapshot> figure) {
        return figures.map(figure::applyAsLong).orElse(0L);
    }
}
