package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.pacing.Alarm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the chunks of a transfer by applying a patch to an older version, the patch's base. Meanwhile, a hold-back
 * keeps peers from sending those chunks.
 *
 * <p>Each restored chunk is verified against its digest, so a wrong base or patch only leaves chunks missing. Used on
 * the transfer's event loop, except where noted.
 */
final class PatchSource implements ChunkSource {
    private static final Logger LOG = LoggerFactory.getLogger(PatchSource.class);

    /** The bytes that one disk task verifies and writes, unless a single chunk is larger. */
    private static final int BATCH_BYTES = 1 << 20;

    /** The interval at which the hold-back is renewed; well below its default timeout ({@code compare-patience}). */
    private static final long RENEWAL_INTERVAL_NANOS = 500_000_000;

    /**
     * In a download from an origin, the first chunk still held back is released after each such interval, so that peers
     * send it. Container runtimes read the download while it arrives, and give up after 30 s without a byte.
     */
    private static final long CHUNK_RELEASE_INTERVAL_NANOS = 8_000_000_000L;

    private enum Stage {
        IDLE,
        AWAITING_PATCH,
        AWAITING_PAGES,
        RESTORING,
        OVER
    }

    private final TransferParts parts;
    private final LocalRecovery recovery;
    private final TransferHeader header;
    private final PatchSupplier supplier;
    private final Alarm renewalAlarm;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private Stage stage = Stage.IDLE;
    private PatchSupplier.@Nullable Patch patch;
    private long startNanos;
    private boolean restoredAny;
    private boolean writing;
    private Runnable afterWrite = () -> {};

    PatchSource(TransferParts parts, LocalRecovery recovery, PatchSupplier supplier) {
        this.parts = parts;
        this.recovery = recovery;
        this.header = parts.run().header();
        this.supplier = supplier;
        this.renewalAlarm = parts.run().actor.newAlarm(this::renewHoldBack);
    }

    @Override
    public boolean begin(IncomingFile copy) {
        if (stage == Stage.IDLE && IntStream.range(0, header.chunkCount()).anyMatch(recovery::lacks)) {
            Optional<String> noPatchReason = supplier.request(new PatchListener());
            startNanos = parts.nowNanos();
            noPatchReason.ifPresent(parts.meter().savings()::recordNotPatched);
            stage = noPatchReason.isPresent() ? Stage.OVER : Stage.AWAITING_PATCH;
            renewHoldBack();
        }
        return stage != Stage.IDLE && stage != Stage.OVER;
    }

    /**
     * Holds chunks back, and renews the hold-back periodically while the patch is awaited or applied. The {@link
     * PatchSupplier} bounds the wait for the patch. The hold-back is not renewed while digest pages are awaited, so its
     * timeout bounds that wait.
     */
    private void renewHoldBack() {
        if (stage == Stage.AWAITING_PATCH || stage == Stage.RESTORING) {
            recovery.callCore((core, now) -> core.holdBackChunks(now, chunksToHoldBack(now)));
            renewalAlarm.fireBy(parts.nowNanos() + RENEWAL_INTERVAL_NANOS);
        }
    }

    private Bitmap chunksToHoldBack(long nowNanos) {
        long releasedCount = header.isOpen() ? (nowNanos - startNanos) / CHUNK_RELEASE_INTERVAL_NANOS : 0;
        BitSet chunks = new BitSet();
        chunks.set((int) Math.min(releasedCount, header.chunkCount()), header.chunkCount());
        return Bitmap.of(header.chunkCount(), chunks);
    }

    @Override
    public void pageArrived(int page) {
        restoreIfReady();
    }

    private void restoreIfReady() {
        if (stage != Stage.AWAITING_PAGES || patch == null || !parts.pages().areAllHeld()) {
            return;
        }
        stage = Stage.RESTORING;
        patch.restore(new RestoredContentStream(parts.pages().snapshot(), patch.sizeBytes()))
                .whenComplete((_, failure) ->
                        runIfInStage(Stage.RESTORING, () -> whenWritten(() -> onRestoreEnded(failure))));
        renewHoldBack();
    }

    private void onRestoreEnded(@Nullable Throwable failure) {
        if (stage != Stage.RESTORING) {
            return;
        }
        int missing = recovery.missingChunks(0, header.chunkCount()).cardinality();
        if (missing == 0) {
            cancel();
            return;
        }
        LOG.info(
                "the patch for {} left {} of {} chunks to receive{}",
                header.fileName(),
                missing,
                header.chunkCount(),
                failure == null ? "" : ": " + failure.getMessage());
        giveUp(failure == null ? "the previous version was modified" : "it could not be applied");
    }

    private void giveUp(String reason) {
        cancel();
        parts.meter().savings().recordNotPatched(reason);
        recovery.tryNextSource();
    }

    @Override
    public void cancel() {
        stage = Stage.OVER;
        renewalAlarm.cancel();
        if (ended.complete(null)) {
            supplier.release();
        }
    }

    @Override
    public void finish(Runnable action) {
        cancel();
        whenWritten(action);
    }

    private void whenWritten(Runnable action) {
        if (writing) {
            afterWrite = action;
        } else {
            action.run();
        }
    }

    /** Runs a task on the event loop, but only if the stage is still {@code required} by then. Any thread. */
    private void runIfInStage(Stage required, Runnable task) {
        parts.run().later(() -> {
            if (stage == required) {
                task.run();
            }
        });
    }

    private final class PatchListener implements PatchSupplier.Listener {
        @Override
        public void patchExpected() {
            runIfInStage(
                    Stage.AWAITING_PATCH,
                    () -> recovery.callCore((core, now) -> core.requestPagesEarly(now, header.pageCount())));
        }

        @Override
        public void arrived(PatchSupplier.Patch arrived) {
            runIfInStage(Stage.AWAITING_PATCH, () -> {
                patch = arrived;
                stage = Stage.AWAITING_PAGES;
                restoreIfReady();
            });
        }

        @Override
        public void declined(String reason) {
            runIfInStage(Stage.AWAITING_PATCH, () -> giveUp(reason));
        }
    }

    /**
     * Receives the restored content in two alternating buffers. The thread that applies the patch fills one buffer
     * while a disk thread stores the other.
     */
    private final class RestoredContentStream extends OutputStream {
        private final Pages pages;
        private final long patchBytes;
        private byte[] filling = new byte[0];
        private byte[] storing = new byte[0];
        private int filledBytes;
        private long position;
        private CompletableFuture<Void> lastBatchStored = CompletableFuture.completedFuture(null);

        RestoredContentStream(Pages pages, long patchBytes) {
            this.pages = pages;
            this.patchBytes = patchBytes;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            Objects.checkFromIndexSize(position + filledBytes, length, header.fileBytes());
            for (int copiedBytes = 0; copiedBytes < length; ) {
                if (filling.length == 0) {
                    filling = new byte[Math.max(1, BATCH_BYTES / header.chunkBytes()) * header.chunkBytes()];
                }
                int part = Math.min(length - copiedBytes, filling.length - filledBytes);
                System.arraycopy(bytes, from + copiedBytes, filling, filledBytes, part);
                copiedBytes += part;
                filledBytes += part;
                if (filledBytes == filling.length || position + filledBytes == header.fileBytes()) {
                    swapBuffers();
                }
            }
        }

        private void swapBuffers() throws IOException {
            CompletableFuture.anyOf(lastBatchStored, ended).join();
            if (ended.isDone()) {
                throw new ClosedChannelException();
            }
            ByteBuf batch = Unpooled.wrappedBuffer(filling, 0, filledBytes);
            int firstChunk = (int) (position / header.chunkBytes());
            CompletableFuture<Void> done = new CompletableFuture<>();
            lastBatchStored = done;
            runIfInStage(Stage.RESTORING, () -> submitBatch(batch, firstChunk, done));
            byte[] free = storing;
            storing = filling;
            filling = free;
            position += filledBytes;
            filledBytes = 0;
        }

        private void submitBatch(ByteBuf batch, int firstChunk, CompletableFuture<Void> done) {
            BitSet wanted = recovery.missingChunks(
                    firstChunk, firstChunk + (batch.readableBytes() - 1) / header.chunkBytes() + 1);
            writing = true;
            parts.disk()
                    .run(
                            () -> store(batch, firstChunk, wanted),
                            chunks -> {
                                if (stage == Stage.RESTORING && !chunks.isEmpty()) {
                                    reportRestored(chunks);
                                }
                                done.complete(null);
                                onWriteEnded();
                            },
                            failure -> {
                                done.completeExceptionally(failure);
                                onWriteEnded();
                            });
        }

        private void reportRestored(BitSet chunks) {
            if (!restoredAny) {
                restoredAny = true;
                parts.meter().savings().recordPatchUsed(patchBytes);
            }
            recovery.reportFound(chunks);
        }

        private void onWriteEnded() {
            writing = false;
            Runnable next = afterWrite;
            afterWrite = () -> {};
            next.run();
        }

        /** Stores the wanted chunks that match their digests, and returns them. Runs on a disk thread. */
        private BitSet store(ByteBuf batch, int firstChunk, BitSet wanted) throws StoreException {
            BitSet valid = new BitSet();
            for (int index : wanted.stream().toArray()) {
                ByteBuf content = batch.slice((index - firstChunk) * header.chunkBytes(), header.chunkLength(index));
                if (pages.matchesDigest(index, content)) {
                    parts.file().storeContent(index, content, () -> pages.digests(header.pageOf(index)));
                    valid.set(index);
                }
            }
            return valid;
        }
    }
}
