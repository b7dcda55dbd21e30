package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.Fingerprints;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/**
 * Computes the chunk digests and checksums of one digest page, at the source. Several disk threads hash a large page at
 * once, but they read its chunks in order, to avoid disk seeks.
 *
 * <p>The chunks are not kept in memory, because the source hashes far ahead of sending ({@code pages-ahead}). To send a
 * chunk, the source reads it again, normally from the operating system's page cache.
 */
final class PageHasher {
    /** The minimum number of bytes that justifies another hashing thread. */
    private static final int BYTES_PER_THREAD_MIN = 4 << 20;

    private final TransferHeader header;
    private final TransferFile file;
    private final int firstChunk;
    private final int chunkCount;
    private final Fingerprints fingerprints;

    /** The number of chunks that have been read. Guarded by this object. */
    private int readCount;

    /** The number of tasks that have not succeeded yet. Used on the event loop. */
    private long unfinishedTasks;

    PageHasher(TransferHeader header, TransferFile file, int page) {
        this.header = header;
        this.file = file;
        this.firstChunk = header.firstChunkOfPage(page);
        this.chunkCount = header.chunkCountOfPage(page);
        this.fingerprints = new Fingerprints(chunkCount);
    }

    /** Starts the computation. The callbacks run on the event loop; {@code failed} may run more than once. */
    void start(DiskQueue disk, Consumer<Fingerprints> done, Consumer<StoreException> failed) {
        unfinishedTasks = Math.max(
                1, Math.min(disk.concurrencyPerKind(), (long) chunkCount * header.chunkBytes() / BYTES_PER_THREAD_MIN));
        for (long task = unfinishedTasks; task > 0; task--) {
            disk.run(
                    this::hashRemainingChunks,
                    result -> {
                        if (--unfinishedTasks == 0) {
                            done.accept(result);
                        }
                    },
                    failed);
        }
    }

    /** Hashes chunks until none is left. The result is complete when all calls have returned. Blocking. */
    Fingerprints hashRemainingChunks() throws StoreException {
        while (true) {
            int indexInPage;
            ByteBuf frame;
            synchronized (this) {
                if (readCount == chunkCount) {
                    return fingerprints;
                }
                indexInPage = readCount++;
                frame = file.read(firstChunk + indexInPage);
            }
            try {
                fingerprints.set(indexInPage, TransferFile.content(frame));
            } finally {
                frame.release();
            }
        }
    }
}
