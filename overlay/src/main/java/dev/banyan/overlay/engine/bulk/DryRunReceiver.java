package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The recipient of a dry run, which receives and relays all digest pages, but no chunks. It compares the digests with
 * its previous version of the file, and reports how many bytes a real transfer would have to send it. Used only on the
 * transfer's event loop.
 */
final class DryRunReceiver {
    private final TransferHeader header;
    private final Destination destination;
    private final DiskQueue disk;
    private final Pages pages;
    private final Consumer<TransferCore.Call> coreInputs;
    private final Consumer<MemberState> onResult;
    private boolean comparing;
    private boolean cancelled;

    DryRunReceiver(
            TransferHeader header,
            Destination destination,
            DiskQueue disk,
            Pages pages,
            Consumer<TransferCore.Call> coreInputs,
            Consumer<MemberState> onResult) {
        this.header = header;
        this.destination = destination;
        this.disk = disk;
        this.pages = pages;
        this.coreInputs = coreInputs;
        this.onResult = onResult;
    }

    void begin() {
        // Declaring that every chunk may already be on this node keeps the core from requesting any.
        coreInputs.accept((core, now) -> core.holdBackChunks(now, Bitmap.all(header.chunkCount())));
        coreInputs.accept((core, now) -> core.requestPagesEarly(now, header.pageCount()));
        coreInputs.accept(
                (core, now) -> core.recovered(now, Bitmap.none(header.chunkCount()), Bitmap.none(header.pageCount())));
        pageArrived();
    }

    /** Starts the comparison once all digest pages have arrived. */
    void pageArrived() {
        if (!comparing && pages.areAllHeld()) {
            comparing = true;
            Pages held = pages.snapshot();
            disk.run(() -> DryRunComparison.of(header, destination, held), this::compare, this::reportFailure);
        }
    }

    private void compare(DryRunComparison comparison) {
        disk.run(
                comparison::compareNext,
                more -> {
                    if (more && !cancelled) {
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
        if (!cancelled) {
            onResult.accept(new MemberState.Verified(Optional.empty(), Optional.of(missingBytes), Optional.empty()));
        }
    }

    private void reportFailure(StoreException failure) {
        if (!cancelled) {
            onResult.accept(new MemberState.Failed(String.valueOf(failure.getMessage())));
        }
    }

    /** Stops comparing, and reports no result. */
    void cancel() {
        cancelled = true;
    }
}
