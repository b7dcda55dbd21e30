package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import java.util.function.BiConsumer;

/**
 * Supplies the digest pages on a source node that is still downloading the content or reading it from a pipe. Each page
 * covers one chunk, and becomes available when that chunk has been read. The listeners that this class creates may be
 * called from any thread; everything else runs on the transfer's event loop.
 */
final class GrowingContent {
    private static final int NO_PAGE = -1;

    private final TransferParts parts;
    private final CoreDriver driver;
    private final ProgressPublisher progress;
    private int awaitedPage = NO_PAGE;

    GrowingContent(TransferParts parts, ProgressPublisher progress) {
        this.parts = parts;
        this.driver = parts.driver();
        this.progress = progress;
    }

    /** Notifies {@link TransferCore} once the page is available, replacing any earlier request. Does not block. */
    void notifyWhenPageReady(int page) {
        awaitedPage = page;
        notifyIfReady();
    }

    /** Whether the core waits for content that has not arrived. */
    boolean awaitsInput() {
        return awaitedPage != NO_PAGE;
    }

    /**
     * Creates the listener for a download.
     *
     * @param onFailure called on the event loop with the reason for the failure, and with whether the partly downloaded
     *     file should be kept
     */
    DownloadWriter.Listener downloadListener(BiConsumer<String, Boolean> onFailure) {
        return new DownloadWriter.Listener() {
            @Override
            public void chunkWritten(int index, byte[] digests) {
                driver.execute(() -> {
                    if (!driver.isOver()) {
                        long nowNanos = parts.wiring().nanoClock().getAsLong();
                        parts.meter()
                                .countVerifiedFromNetwork(
                                        nowNanos, driver.header().chunkLength(index));
                        addPage(index, digests);
                    }
                });
            }

            @Override
            public void finished() {
                driver.execute(() -> parts.wiring().listener().stateChanged(new MemberState.Verified()));
            }

            @Override
            public void failed(String reason, boolean keepsCopy) {
                driver.execute(() -> onFailure.accept(reason, keepsCopy));
            }
        };
    }

    StreamedFile.Listener pipedInputListener() {
        return new StreamedFile.Listener() {
            @Override
            public void chunkCompleted(int index, byte[] digest) {
                driver.execute(() -> {
                    if (!driver.isOver()) {
                        addPage(index, digest);
                    }
                });
            }

            @Override
            public void ended(BulkFrame.End end) {
                driver.submit((core, now) -> core.streamEnded(now, end));
            }

            @Override
            public void failed(String reason) {
                driver.submit((core, now) -> core.sourceFailed(now, reason));
            }
        };
    }

    private void addPage(int page, byte[] digests) {
        parts.pages().hold(page, parts.pages().encode(page, digests));
        notifyIfReady();
        progress.publishSoon();
    }

    private void notifyIfReady() {
        int page = awaitedPage;
        if (page != NO_PAGE && parts.pages().has(page)) {
            awaitedPage = NO_PAGE;
            driver.handleInput((core, now) -> core.pageReady(now, page));
        }
    }
}
