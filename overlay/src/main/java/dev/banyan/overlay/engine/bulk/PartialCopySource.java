package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.PartialCopy;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the chunks of a partial copy that an interrupted transfer has left on disk.
 *
 * <p>If the same transfer continues after a restart, the copy's state file also has the digest pages. {@link #resume} then
 * verifies the chunks before the node sends its have-map. If the copy is from an earlier transfer of the file, its
 * chunks are verified after {@link #begin}, as the new transfer's pages arrive.
 */
final class PartialCopySource extends InPlaceSource {
    private static final Logger LOG = LoggerFactory.getLogger(PartialCopySource.class);

    /** The stored chunks, including those that match the digest pages in the state file. */
    private final BitSet stored;

    /** The action to run when {@link #resume} has finished; null unless it is in progress. */
    private @Nullable Runnable afterResume;

    private int chunksCheckedByResume;
    private int resumedCount;
    private boolean hasEarlierCopy;
    /** The size of the candidates (chunks that may be valid) that were unchecked at {@link #begin}. */
    private long candidateBytes;

    PartialCopySource(TransferParts parts, LocalRecovery recovery) {
        super(parts, recovery);
        this.stored = parts.checkpoint().storedChunks;
    }

    /** Verifies the chunks whose pages are in the state file. Then runs the action, unless this source is cancelled. */
    void resume(IncomingFile copy, Runnable action) {
        afterResume = action;
        copy.earlierCopy().ifPresent(this::addRecordedChunksAndPages);
        checkQueuedCandidates();
    }

    private void addRecordedChunksAndPages(PartialCopy earlier) {
        hasEarlierCopy = true;
        addCandidates(earlier.claimed());
        earlier.pages().headMap(recovery.header().pageCount()).forEach((page, digests) -> {
            if (!parts.pages().has(page)) {
                parts.pages().hold(page, parts.pages().encode(page, digests));
            }
            queueCandidatesOf(page);
        });
        recovery.holdBack(uncheckedCandidates());
    }

    boolean hasResumedAny() {
        return resumedCount > 0;
    }

    /**
     * Tells {@link TransferCore} which chunks {@link #resume} or an earlier run has verified. A stored page that matches none of its chunks may be corrupt,
     * so it is discarded and requested again.
     */
    void reportResumed() {
        TransferHeader header = recovery.header();
        Pages pages = parts.pages();
        pages.held().stream().filter(_ -> hasEarlierCopy).forEach(page -> {
            int first = header.firstChunkOfPage(page);
            if (stored.get(first, first + header.chunkCountOfPage(page)).isEmpty()) {
                pages.remove(page);
            }
        });
        if (chunksCheckedByResume > 0) {
            LOG.info(
                    "transfer {} resumes with {} of {} bytes of {}; {} stored chunks failed verification",
                    header.id(),
                    recovery.bytesOf(stored),
                    header.fileBytes(),
                    header.fileName(),
                    chunksCheckedByResume - resumedCount);
        }
        Bitmap chunks = Bitmap.of(header.chunkCount(), stored);
        recovery.callCore((core, now) -> core.recovered(now, chunks, Bitmap.of(header.pageCount(), pages.held())));
    }

    @Override
    public boolean begin(IncomingFile copy) {
        candidateBytes = recovery.bytesOf(uncheckedCandidates());
        return awaitsPages();
    }

    @Override
    void onCandidatesChecked(int count, BitSet valid) {
        if (afterResume == null) {
            recovery.reportFound(valid);
        } else {
            chunksCheckedByResume += count;
            resumedCount += valid.cardinality();
            stored.or(valid);
            parts.meter().countRecovered(recovery.bytesOf(valid), valid.cardinality());
        }
        if (valid.cardinality() < count) {
            recovery.holdBack(uncheckedCandidates());
        }
    }

    @Override
    void onCheckQueueEmpty() {
        Runnable action = afterResume;
        afterResume = null;
        if (action != null) {
            action.run();
        } else if (!awaitsPages()) {
            logReuse(candidateBytes);
            recovery.tryNextSource();
        }
    }

    @Override
    public void pipedInputEnded() {
        super.pipedInputEnded();
        clearBeyondEnd(stored);
    }

    @Override
    public void finish(Runnable action) {
        action.run();
    }
}
