package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.Optional;

/**
 * The recipient of a dry run, which receives and relays all digest pages, but no chunks. It compares the digests with
 * its previous version of the file, and reports how many bytes a real transfer would have to send it. Used only on the
 * transfer's event loop.
 */
final class DryRunReceiver {
    private final TransferParts parts;
    private final DiskQueue disk;
    private final Destination destination;
    private boolean comparing;

    DryRunReceiver(TransferParts parts, Destination destination) {
        this.parts = parts;
        this.disk = parts.disk();
        this.destination = destination;
    }

    void begin() {
        TransferRun run = parts.run();
        TransferHeader header = run.header();
        // Declaring that every chunk may already be on this node keeps the core from requesting any.
        run.input((core, now) -> core.holdBackChunks(now, Bitmap.all(header.chunkCount())));
        run.input((core, now) -> core.requestPagesEarly(now, header.pageCount()));
        run.input((core, now) -> core.recovered(
                now,
                Bitmap.none(header.chunkCount()),
                Bitmap.of(header.pageCount(), parts.pages().held())));
        pageArrived();
    }

    /** Starts the comparison once all digest pages have arrived. */
    void pageArrived() {
        if (!comparing && parts.pages().areAllHeld()) {
            comparing = true;
            Pages held = parts.pages().snapshot();
            disk.run(
                    () -> DryRunComparison.of(parts.run().header(), destination, held),
                    this::compare,
                    this::reportFailure);
        }
    }

    private void compare(DryRunComparison comparison) {
        disk.run(
                comparison::compareNext,
                more -> {
                    if (more && !parts.run().isOver()) {
                        compare(comparison);
                    } else {
                        disk.run(comparison::closeAndCountMissingBytes, this::reportMissingBytes, this::reportFailure);
                    }
                },
                failure -> disk.run(
                        comparison::closeAndCountMissingBytes,
                        _ -> reportFailure(failure),
                        _ -> reportFailure(failure)));
    }

    private void reportMissingBytes(long missingBytes) {
        report(new MemberState.Verified(Optional.empty(), Optional.of(missingBytes), Optional.empty()));
    }

    private void reportFailure(StoreException failure) {
        report(new MemberState.Failed(String.valueOf(failure.getMessage())));
    }

    /** A run that is over may have cut the comparison short, so it has no result. */
    private void report(MemberState result) {
        if (!parts.run().isOver()) {
            parts.run().actor.progress.report(result);
        }
    }
}
