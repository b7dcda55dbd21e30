package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.Savings;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.TransferStatus.Outcome;
import dev.banyan.overlay.TransferStatus.State;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The status of one transfer; immutable.
 *
 * @param isSource whether this node is the source
 * @param directory the receive directory, if any; empty on the source, and for downloads, patches and supplies
 * @param snapshot the actor's latest snapshot; empty before the first
 * @param results the recipients' results, on the source; empty before the first
 * @param hook the result of this node's hook; empty if none runs for the file
 */
record TransferEntry(
        TransferHeader header,
        boolean isSource,
        Optional<Path> directory,
        Stage stage,
        Optional<TransferSnapshot> snapshot,
        Optional<TransferOutcome> results,
        long limitBitsPerSecond,
        Optional<HookRun> hook) {
    /** @param localOutcome the outcome on this node; empty if it is undecided or the recipients' results decide it */
    record Stage(State state, String detail, Optional<Outcome> localOutcome) {}

    static TransferEntry begun(TransferHeader header, boolean isSource, Optional<Path> directory) {
        Stage first = new Stage(isSource ? State.SENDING : State.RECEIVING, "", Optional.empty());
        return new TransferEntry(
                header, isSource, directory, first, Optional.empty(), Optional.empty(), 0, Optional.empty());
    }

    State state() {
        return stage.state;
    }

    TransferEntry with(TransferSnapshot newest) {
        return new TransferEntry(
                header, isSource, directory, stage, Optional.of(newest), results, limitBitsPerSecond, hook);
    }

    TransferEntry with(TransferOutcome newest) {
        return new TransferEntry(
                header, isSource, directory, stage, snapshot, Optional.of(newest), limitBitsPerSecond, hook);
    }

    TransferEntry with(HookRun newest) {
        return new TransferEntry(
                header, isSource, directory, stage, snapshot, results, limitBitsPerSecond, Optional.of(newest));
    }

    TransferEntry withLimit(long bitsPerSecond) {
        return new TransferEntry(header, isSource, directory, stage, snapshot, results, bitsPerSecond, hook);
    }

    /** The entry after this node has obtained the whole file or, as the source, the results of all recipients. */
    TransferEntry completed() {
        Optional<Outcome> outcomeHere = isSource ? Optional.empty() : Optional.of(Outcome.COMPLETE);
        return withStage(State.COMPLETE, "", outcomeHere);
    }

    TransferEntry queued(String detail) {
        return withStage(State.SENDING, detail, Optional.empty());
    }

    /** The entry after this node has failed to read or store the file. */
    TransferEntry failed(String reason) {
        return withStage(State.FAILED, reason, Optional.of(Outcome.FAILED));
    }

    /** The entry once the transfer is no longer on offer. */
    TransferEntry asEnded(String reason) {
        return switch (state()) {
            case SENDING, RECEIVING -> withStage(State.ENDED, reason, Optional.of(Outcome.CANCELLED));
            case COMPLETE, FAILED, ENDED -> withStage(State.ENDED, stage.detail, stage.localOutcome);
        };
    }

    private TransferEntry withStage(State state, String detail, Optional<Outcome> localOutcome) {
        Stage next = new Stage(state, detail, localOutcome);
        return new TransferEntry(header, isSource, directory, next, snapshot, results, limitBitsPerSecond, hook);
    }

    boolean isOver() {
        return state() == State.ENDED;
    }

    /** The outcome, once it is known. */
    Optional<Outcome> outcome() {
        boolean derivesFromResults = stage.localOutcome.isEmpty() && (state() == State.COMPLETE || isOver());
        return derivesFromResults ? results.map(this::outcomeFromResults) : stage.localOutcome;
    }

    /** Derives the source's outcome from the results. A member that joined late and is still receiving has not failed. */
    private Outcome outcomeFromResults(TransferOutcome known) {
        boolean missing = !known.absent().isEmpty()
                || known.unverified().stream()
                        .anyMatch(entry -> isOver() || entry.state().isFinal());
        if (missing) {
            return Outcome.PARTIAL;
        }
        return known.verifiedCount() == 0 ? Outcome.NOBODY : Outcome.COMPLETE;
    }

    /** The status of each recipient; empty unless this node is the source. */
    List<RecipientStatus> recipients() {
        return results.map(known -> RecipientResults.statuses(
                        fileBytes(), known, isOver(), stage.detail.isEmpty() ? "finished" : stage.detail))
                .orElse(List.of());
    }

    /** The bytes that this node did not have to download; empty on the source, or if the transfer has no content. */
    Optional<SavedBytes> saved() {
        return isSource || !hasContent(header)
                ? Optional.empty()
                : Optional.of(snapshot.map(TransferSnapshot::saved).orElse(SavedBytes.NONE));
    }

    static boolean hasContent(TransferHeader header) {
        return header.kind().sendsChunks() && header.fileBytes() > 0;
    }

    /** On the source, the total savings of all recipients; elsewhere, those of this node. */
    Savings savings() {
        return results.map(known -> SavingsSum.of(header, known))
                .orElseGet(() -> SavingsSum.of(saved().stream().toList(), 0));
    }

    TransferStatus status() {
        boolean whole = (isSource && (stage.state != State.SENDING || stage.detail.isEmpty()))
                || stage.localOutcome.equals(Optional.of(Outcome.COMPLETE));
        long sent = counter(TransferSnapshot::sentBytes);
        return new TransferStatus(
                header.id().toString(),
                header.id().source(),
                header.fileName(),
                fileBytes(),
                whole ? fileBytes() : counter(TransferSnapshot::verifiedBytes),
                counter(TransferSnapshot::resumedBytes),
                state(),
                counter(s -> s.stats().receivedBytes()),
                counter(s -> s.stats().duplicateBytes()),
                counter(s -> s.stats().rejectedChunks()),
                sent,
                limitBitsPerSecond,
                (int) counter(TransferSnapshot::links),
                snapshot.map(TransferSnapshot::longestGap).orElse(Duration.ZERO),
                stage.detail,
                outcome(),
                results.map(known -> RecipientResults.progress(fileBytes(), known, sent)),
                header.kind().isDirectory(),
                !isOver()
                        && !header.kind().announcesLength()
                        && snapshot.map(TransferSnapshot::growing).orElse(true),
                hook.map(RecipientResults::hookResult));
    }

    /** The size of the file or, for piped input, its known length so far. */
    long fileBytes() {
        return header.kind().announcesLength() ? header.fileBytes() : counter(TransferSnapshot::fileBytes);
    }

    long counter(ToLongFunction<TransferSnapshot> counter) {
        return snapshot.map(counter::applyAsLong).orElse(0L);
    }
}
