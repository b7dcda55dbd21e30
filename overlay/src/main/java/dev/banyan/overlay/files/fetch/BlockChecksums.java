package dev.banyan.overlay.files.fetch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Computes the checksums that are sent instead of the content to a local client that reads the cache file itself: one big-endian
 * CRC-32 per block, from the requested position on. A checksum is sent only after its block is verified and readable.
 */
public final class BlockChecksums {
    /** The length of every block except the last. */
    public static final int BLOCK_BYTES = 1 << 20;

    private static final int BLOCKS_PER_BATCH = 8;

    private final byte[] block = new byte[BLOCK_BYTES];

    BlockChecksums() {}

    /** Returns the length of the checksums for this many bytes of content. */
    public static long lengthFor(long contentBytes) {
        return Math.ceilDiv(contentBytes, BLOCK_BYTES) * Integer.BYTES;
    }

    public static int of(byte[] bytes, int offset, int length) {
        CRC32 checksum = new CRC32();
        checksum.update(bytes, offset, length);
        return (int) checksum.getValue();
    }

    /** Returns the checksums of the next block and of following blocks that are readable without waiting; empty at the end. */
    Optional<byte[]> nextBatch(ContentReader reader) throws IOException {
        ByteBuffer batch = ByteBuffer.allocate(BLOCKS_PER_BATCH * Integer.BYTES);
        do {
            int length = reader.readNBytes(block, 0, block.length);
            if (length == 0) {
                return Optional.empty();
            }
            batch.putInt(of(block, 0, length));
        } while (batch.hasRemaining() && reader.canReadWithoutWaiting(BLOCK_BYTES));
        return Optional.of(Arrays.copyOf(batch.array(), batch.position()));
    }
}
