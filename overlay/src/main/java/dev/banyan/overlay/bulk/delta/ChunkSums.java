package dev.banyan.overlay.bulk.delta;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * What the source tells of a chunk beside its digest, so that members can look for it in what they have: its CRC32C, which can be followed
 * through a file byte by byte, and its CRC-32, which tells most chances from hits before a digest is made. Neither has to be right: only the
 * digest decides.
 */
public final class ChunkSums {
    /** Length of the sums of one chunk, as they travel. */
    public static final int BYTES = Long.BYTES;

    /** The sums of a chunk of which none are known. */
    public static final long UNKNOWN = 0;

    private ChunkSums() {}

    /** The sums of the readable bytes, whose indices stay as they are: CRC32C in the upper half, CRC-32 in the lower one. */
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
