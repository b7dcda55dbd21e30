package dev.banyan.overlay.engine.bulk.delta;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * The checksums that the source sends with each chunk's digest, so that members can search their own data for the
 * chunk. The CRC32C serves as a rolling checksum, and the CRC-32 rejects most false matches before a digest is
 * computed. Both are only hints: the digest alone decides whether a chunk is valid.
 */
public final class ChunkSums {
    /** Length of one chunk's checksums on the wire. */
    public static final int BYTES = Long.BYTES;

    /** The value for a chunk whose checksums are unknown. */
    public static final long UNKNOWN = 0;

    private ChunkSums() {}

    /**
     * Returns the checksums of the readable bytes: CRC32C in the upper half, CRC-32 in the lower. The buffer's indexes
     * do not change.
     */
    public static long of(ByteBuf chunk) {
        return Integer.toUnsignedLong(sum(new CRC32C(), chunk)) << Integer.SIZE
                | Integer.toUnsignedLong(sum(new CRC32(), chunk));
    }

    private static int sum(Checksum sum, ByteBuf chunk) {
        for (ByteBuffer part : chunk.nioBuffers()) {
            sum.update(part);
        }
        return (int) sum.getValue();
    }

    static int crc32c(long sums) {
        return (int) (sums >>> Integer.SIZE);
    }

    static int crc32(long sums) {
        return (int) sums;
    }
}
