package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches the previous version of a file for chunks of the new version, at any offset. It holds back the missing
 * chunks during the search.
 *
 * <p>The search needs all digest pages first. For a large file, this node first searches for a <em>sample</em>, the
 * first chunks of the new version. If the search finds none of them, it gives up instead of waiting for the sender to hash the
 * whole file. Chunks that consist of one repeated byte do not count as matches, because any file may contain them.
 *
 * <p>Used only on the transfer's event loop.
 */
final class DeltaSource implements ChunkSource {
    private static final Logger LOG = LoggerFactory.getLogger(DeltaSource.class);

    /**
     * The minimum file size for which this node searches for a sample first. At this size, the sender may need ten
     * seconds to compute all digests. The sample is skipped if this node has already found chunks of the file in other
     * local data.
     */
    private static final long SAMPLING_FILE_BYTES_MIN = 4L << 30;
    /** The number of leading pages whose chunks form the sample. */
    private static final int SAMPLE_PAGES = 4;

    private enum Stage {
        IDLE,
        SAMPLE,
        ALL,
        OVER
    }

    private final TransferHeader header;
    private final TransferFile file;
    private final DiskQueue disk;
    private final Pages pages;
    private final LocalRecovery recovery;
    private Stage stage = Stage.IDLE;
    private boolean searching;
    /** Whether the latest step of the search found no chunk. */
    private boolean lastStepFoundNothing;

    private boolean stopped;
    private Runnable pendingFinishAction = () -> {};
    private long foundBytes;

    DeltaSource(TransferParts parts, LocalRecovery recovery) {
        this.header = parts.run().header();
        this.file = parts.file();
        this.disk = parts.disk();
        this.pages = parts.pages();
        this.recovery = recovery;
    }

    @Override
    public boolean begin(IncomingFile copy) {
        if (!copy.hasPrevious() || !header.supportsDelta() || !header.isWorthReusing() || stopped) {
            return false;
        }
        holdBackMissing();
        if (recovery.hasFoundAny() || header.fileBytes() < SAMPLING_FILE_BYTES_MIN) {
            startFullSearch();
        } else {
            stage = Stage.SAMPLE;
            requestPagesAndSearch(SAMPLE_PAGES);
        }
        return true;
    }

    private void holdBackMissing() {
        recovery.holdBack(recovery.missingChunks(0, header.chunkCount()));
    }

    private void requestPagesAndSearch(int count) {
        recovery.callCore((core, now) -> core.requestPagesEarly(now, Math.min(count, header.pageCount())));
        searchIfReady();
    }

    @Override
    public void pageArrived(int page) {
        searchIfReady();
    }

    private void searchIfReady() {
        if (searching || stopped) {
            return;
        }
        if (stage == Stage.SAMPLE && hasSamplePages()) {
            BitSet missing =
                    recovery.missingChunks(0, Math.min(header.chunkCount(), SAMPLE_PAGES * header.chunksPerPage()));
            if (missing.isEmpty()) {
                startFullSearch();
            } else {
                search(missing);
            }
        } else if (stage == Stage.ALL && pages.areAllHeld()) {
            search(recovery.missingChunks(0, header.chunkCount()));
        }
    }

    private boolean hasSamplePages() {
        return IntStream.range(0, Math.min(SAMPLE_PAGES, header.pageCount())).allMatch(pages::has);
    }

    private void startFullSearch() {
        stage = Stage.ALL;
        requestPagesAndSearch(header.pageCount());
    }

    private void search(BitSet missing) {
        searching = true;
        Pages snapshot = pages.snapshot();
        disk.run(
                () -> PreviousVersionSearch.of(header, file, snapshot, missing),
                versionSearch -> versionSearch.ifPresentOrElse(this::continueSearch, this::endAndTryNextSource),
                this::onSearchFailed);
    }

    private void continueSearch(PreviousVersionSearch versionSearch) {
        boolean sampleMatched = stage == Stage.SAMPLE && versionSearch.areVersionsRelated();
        if (stopped || versionSearch.isOver() || sampleMatched) {
            disk.runAction(versionSearch::close, () -> onSearchEnded(sampleMatched), this::onSearchFailed);
            return;
        }
        disk.run(
                versionSearch::next,
                chunks -> {
                    reportFound(chunks);
                    continueSearch(versionSearch);
                },
                failure -> {
                    LOG.info("stopped reusing the previous version of {}: {}", header.fileName(), failure.getMessage());
                    disk.runAction(versionSearch::close, this::endAndTryNextSource, this::onSearchFailed);
                });
    }

    private void reportFound(BitSet chunks) {
        foundBytes += chunks.stream().mapToLong(header::chunkLength).sum();
        if (!stopped && !chunks.isEmpty()) {
            recovery.reportFound(chunks);
            if (lastStepFoundNothing) {
                // The hold-back may have expired while the search found nothing.
                holdBackMissing();
            }
        }
        lastStepFoundNothing = chunks.isEmpty();
    }

    private void onSearchEnded(boolean sampleMatched) {
        if (sampleMatched && !stopped) {
            searching = false;
            startFullSearch();
        } else {
            endAndTryNextSource();
        }
    }

    private void onSearchFailed(StoreException failure) {
        LOG.info("cannot reuse the previous version of {}: {}", header.fileName(), failure.getMessage());
        endAndTryNextSource();
    }

    private void endAndTryNextSource() {
        searching = false;
        stage = Stage.OVER;
        if (!stopped) {
            LOG.debug(
                    "transfer {} reused {} of {} bytes from the previous version of {}",
                    header.id(),
                    foundBytes,
                    header.fileBytes(),
                    header.fileName());
            recovery.tryNextSource();
        }
        Runnable next = pendingFinishAction;
        pendingFinishAction = () -> {};
        next.run();
    }

    @Override
    public void cancel() {
        stopped = true;
    }

    @Override
    public void finish(Runnable then) {
        stopped = true;
        if (searching) {
            pendingFinishAction = then;
        } else {
            then.run();
        }
    }
}
