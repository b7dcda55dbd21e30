package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.ExistingFile;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Supplies chunks from the file that already exists at the transfer's target path. It compares that file with the
 * incoming content, chunk by chunk. If they are identical, nothing is written. At the first difference, the next chunk
 * source takes over, and the chunks that matched are copied into the new file that will replace the existing one.
 */
final class ExistingFileSource extends InPlaceSource {
    private @Nullable ExistingFile existing;
    private boolean hasPipedInputEnded;
    private boolean copying;
    private Runnable afterCopy = () -> {};

    ExistingFileSource(TransferParts parts, LocalRecovery recovery) {
        super(parts, recovery);
    }

    @Override
    public boolean begin(IncomingFile copy) {
        copy.existing().ifPresent(this::startComparison);
        return awaitsPages();
    }

    private void startComparison(ExistingFile file) {
        existing = file;
        addCandidates(Bitmap.all(file.chunkCount()).toBitSet());
        setIncomingLengthIfKnown();
        recovery.holdBack(uncheckedCandidates());
    }

    @Override
    public void pipedInputEnded() {
        super.pipedInputEnded();
        hasPipedInputEnded = true;
        setIncomingLengthIfKnown();
    }

    /**
     * Once piped input has ended, passes its length to {@link #existing}, for comparison with the file's length.
     * Matching chunks alone do not prove that the content and the file are identical, because one may be a prefix of
     * the other.
     */
    private void setIncomingLengthIfKnown() {
        if (hasPipedInputEnded && existing != null) {
            existing.setIncomingLength(recovery.header().fileBytes());
        }
    }

    @Override
    void onCandidatesChecked(int count, BitSet valid) {
        recovery.reportFound(valid);
        if (valid.cardinality() < count) {
            dropCandidates();
            recovery.tryNextSource();
            copyNextMatchedChunks();
        }
    }

    @Override
    void onCheckQueueEmpty() {
        if (existing != null && !awaitsPages() && recovery.foundBytes() > 0) {
            logReuse(existing.sizeBytes());
        }
    }

    @Override
    public void finish(Runnable action) {
        if (existing == null) {
            action.run();
        } else if (copying) {
            afterCopy = () -> finish(action);
        } else {
            afterCopy = action;
            copyNextMatchedChunks();
        }
    }

    private void copyNextMatchedChunks() {
        copying = !isCancelled();
        if (copying) {
            parts.disk()
                    .run(
                            () -> parts.file().copyFromExistingFile(TASK_BYTES_MAX, parts.pages()),
                            this::onCopyStepDone,
                            recovery::reportStoreFailure);
        }
    }

    private void onCopyStepDone(boolean more) {
        if (more) {
            copyNextMatchedChunks();
            return;
        }
        copying = false;
        Runnable next = afterCopy;
        afterCopy = () -> {};
        next.run();
    }
}
