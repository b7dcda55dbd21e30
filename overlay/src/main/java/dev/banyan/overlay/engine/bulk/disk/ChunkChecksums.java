package dev.banyan.overlay.engine.bulk.disk;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.zip.CRC32;

/**
 * The CRC-32 checksums of the chunks that this process has verified with SHA-256 and written. When such a chunk is read
 * back, its checksum detects damage at a fraction of the cost of a second SHA-256. Thread-safe.
 */
public final class ChunkChecksums {

    private static final long PRESENT_FLAG = 1L << Integer.SIZE;

    /** The checksums, by chunk index. The array grows on demand, because piped input has no known length. */
    private long[] values = new long[0];

    public void put(int index, ByteBuf chunk) {
        put(index, of(chunk));
    }

    /** Records a checksum that was computed from the same bytes as the chunk's digest. */
    public synchronized void put(int index, CRC32 checksum) {
        if (index >= values.length) {
            values = Arrays.copyOf(values, Math.max(index + 1, 2 * values.length));
        }
        values[index] = PRESENT_FLAG | checksum.getValue();
    }

    public synchronized OptionalInt find(int index) {
        return index < values.length && values[index] != 0 ? OptionalInt.of((int) values[index]) : OptionalInt.empty();
    }

    public static boolean matches(OptionalInt checksum, ByteBuf chunk) {
        return checksum.isPresent() && checksum.getAsInt() == (int) of(chunk).getValue();
    }

    private static CRC32 of(ByteBuf chunk) {
        CRC32 checksum = new CRC32();
        for (ByteBuffer part : chunk.nioBuffers()) {
            checksum.update(part);
        }
        return checksum;
    }
}
