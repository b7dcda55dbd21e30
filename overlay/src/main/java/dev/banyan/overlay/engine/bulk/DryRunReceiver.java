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
    private final Consumer<TransferCore.Call> calls;
    private final Consumer<MemberState> onResult;
    private boolean comparing;
    private boolean cancelled;

    DryRunReceiver(
            TransferHeader header,
            Destination destination,
            DiskQueue disk,
            Pages pages,
            Consumer<TransferCore.Call> calls,
            Consumer<MemberState> onResult) {
        this.header = header;
        this.destination = destination;
        this.disk = disk;
        this.pages = pages;
        this.calls = calls;
        this.onResult = onResult;
    }

    void begin() {
        // Declaring that every chunk may already be on this node keeps the core from requesting any.
        calls.accept((core, now) -> core.mayHave(now, Bitmap.all(header.chunkCount())));
        calls.accept((core, now) -> core.pagesWanted(now, header.pageCount()));
        calls.accept(
                (core, now) -> core.recovered(now, Bitmap.none(header.chunkCount()), Bitmap.none(header.pageCount())));
        pageArrived();
    }

    /** Starts the comparison once all digest pages have arrived. */
    void pageArrived() {
        if (!comparing && pages.areAllHeld()) {
            comparing = true;
            Pages held = pages.snapshot();
            disk.run(() -> DryRunComparison.of(header, destination, held), this::compare, this::failed);
        }
    }

    private void compare(DryRunComparison comparison) {
        disk.run(
                comparison::compareNext,
                more -> {
                    if (more && !cancelled) {
                        compare(comparison);
                    } else {
                        disk.run(comparison::close, this::report, this::failed);
                    }
                },
                failure -> disk.run(comparison::close, bytes -> failed(failure), again -> failed(failure)));
    }

    private void report(long lackingBytes) {
        if (!cancelled) {
            onResult.accept(new MemberState.Verified(Optional.empty(), Optional.of(lackingBytes), Optional.empty()));
        }
    }

    private void failed(StoreException failure) {
        if (!cancelled) {
            onResult.accept(new MemberState.Failed(String.valueOf(failure.getMessage())));
        }
    }

    /** Stops comparing, and reports no result. */
    void cancel() {
        cancelled = true;
    }
}
