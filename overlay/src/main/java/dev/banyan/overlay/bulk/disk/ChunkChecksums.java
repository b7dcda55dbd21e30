package dev.banyan.overlay.bulk.disk;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.zip.CRC32;

/**
 * The CRC-32 of chunks that this process has verified and written. It detects a damaged read of such a chunk at a fraction of the cost of a
 * second SHA-256. Thread-safe.
 */
public final class ChunkChecksums {
    /** Has no checksums, and records none. */
    public static final ChunkChecksums NONE = new ChunkChecksums(0);

    private static final long PRESENT = 1L << Integer.SIZE;

    private final AtomicLongArray values;

    public ChunkChecksums(int chunkCount) {
        this.values = new AtomicLongArray(chunkCount);
    }

    /** Records the checksum of a verified chunk. */
    public void put(int index, ByteBuf chunk) {
        if (index < values.length()) {
            put(index, of(chunk));
        }
    }

    /** Records a checksum that was computed from the same bytes as the chunk's digest. */
    public void put(int index, CRC32 checksum) {
        values.set(index, PRESENT | checksum.getValue());
    }

    /** Returns false if the chunk differs, or has no checksum. */
    boolean confirm(int index, ByteBuf chunk) {
        long known = index < values.length() ? values.get(index) : 0;
        return known != 0 && known == (PRESENT | of(chunk).getValue());
    }

    private static CRC32 of(ByteBuf chunk) {
        CRC32 checksum = new CRC32();
        for (ByteBuffer part : chunk.nioBuffers()) {
            checksum.update(part);
        }
        return checksum;
    }
}
