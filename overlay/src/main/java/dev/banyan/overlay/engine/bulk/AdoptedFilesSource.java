package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.net.link.pacing.Alarm;
import java.io.IOException;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Supplies chunks of an incoming directory from files that the node already stores elsewhere, such as a layer that the
 * incoming container image shares with a stored image.
 *
 * <p>The directory's chunks begin with its manifest. This class first holds back all chunks after the manifest. When
 * the manifest has arrived, the {@link DirectoryCopy} <em>adopts</em> the stored files: it fills the incoming files
 * from them. This class then verifies the resulting chunks, and finally reserves disk space for the remaining chunks.
 */
final class AdoptedFilesSource extends InPlaceSource {
    /** The interval at which the hold-back is renewed; well below its default timeout ({@code compare-patience}). */
    private static final long RENEWAL_INTERVAL_NANOS = 500_000_000;

    private enum Stage {
        IDLE,
        AWAITING_MANIFEST,
        /** The disk pool is adopting the stored files. */
        WORKING,
        /** The adopted chunks are being verified. */
        CHECKING,
        OVER
    }

    private final Alarm renewalAlarm;
    private Stage stage = Stage.IDLE;
    private Runnable pendingFinishAction = () -> {};

    AdoptedFilesSource(TransferParts parts, LocalRecovery recovery) {
        super(parts, recovery);
        this.renewalAlarm = parts.run().actor.newAlarm(this::renewHoldBack);
    }

    @Override
    public boolean begin(IncomingFile copy) {
        DirectoryCopy directoryCopy =
                copy.directory().filter(DirectoryCopy::mayReuseFiles).orElse(null);
        if (directoryCopy == null || copy.existing().isPresent() || stage != Stage.IDLE) {
            return false;
        }
        stage = Stage.AWAITING_MANIFEST;
        renewHoldBack();
        directoryCopy.manifestKnown().thenRun(() -> parts.run().later(() -> adopt(copy, directoryCopy)));
        return true;
    }

    /** Renews the hold-back periodically, because hashing a large stored file can take longer than the hold-back lasts. */
    private void renewHoldBack() {
        if (!isCancelled() && (stage == Stage.AWAITING_MANIFEST || stage == Stage.WORKING)) {
            holdBackChunksAfterManifest();
            renewalAlarm.fireBy(parts.nowNanos() + RENEWAL_INTERVAL_NANOS);
        }
    }

    private void holdBackChunksAfterManifest() {
        TransferHeader header = recovery.header();
        long manifestBytes = TransferKind.Directory.of(header).directory().manifestBytes();
        recovery.holdBack(
                recovery.missingChunks((int) ((manifestBytes - 1) / header.chunkBytes()) + 1, header.chunkCount()));
    }

    private void adopt(IncomingFile copy, DirectoryCopy directoryCopy) {
        if (isCancelled() || stage != Stage.AWAITING_MANIFEST) {
            return;
        }
        stage = Stage.WORKING;
        parts.disk()
                .run(
                        () -> {
                            try {
                                return directoryCopy.reuseStoredFiles(copy::reserveSpace);
                            } catch (IOException e) {
                                throw StoreException.of("prepare", copy.target(), e);
                            }
                        },
                        chunks -> afterAdoption(() -> verifyAdopted(chunks)),
                        failure -> afterAdoption(() -> fail(failure)));
    }

    private void afterAdoption(Runnable next) {
        renewalAlarm.cancel();
        boolean wasFinishRequested = stage == Stage.OVER;
        stage = Stage.OVER;
        if (wasFinishRequested) {
            pendingFinishAction.run();
        } else if (!isCancelled()) {
            next.run();
        }
    }

    private void verifyAdopted(BitSet chunks) {
        stage = Stage.CHECKING;
        chunks.and(recovery.missingChunks(0, recovery.header().chunkCount()));
        addCandidates(chunks);
        if (!chunks.isEmpty()) {
            int pageCount = recovery.header().pageOf(chunks.length() - 1) + 1;
            IntStream.range(0, pageCount).filter(parts.pages()::has).forEach(this::queueCandidatesOf);
            holdBackChunksAfterManifest();
            recovery.callCore((core, now) -> core.requestPagesEarly(now, pageCount));
        }
        checkQueuedCandidates();
    }

    @Override
    void onCandidatesChecked(int count, BitSet valid) {
        recovery.reportFound(valid);
    }

    @Override
    void onCheckQueueEmpty() {
        if (stage != Stage.CHECKING || awaitsPages()) {
            return;
        }
        stage = Stage.OVER;
        long bytes =
                recovery.bytesOf(recovery.missingChunks(0, recovery.header().chunkCount()));
        parts.disk().runAction(() -> parts.file().open().reserveSpace(bytes), recovery::tryNextSource, this::fail);
    }

    private void fail(StoreException failure) {
        recovery.holdBack(new BitSet());
        recovery.reportStoreFailure(failure);
    }

    @Override
    public void finish(Runnable action) {
        boolean isAdopting = stage == Stage.WORKING;
        stage = Stage.OVER;
        dropCandidates();
        if (isAdopting) {
            pendingFinishAction = action;
        } else {
            renewalAlarm.cancel();
            action.run();
        }
    }
}
