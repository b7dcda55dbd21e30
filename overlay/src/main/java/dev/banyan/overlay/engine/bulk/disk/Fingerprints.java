package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.delta.ChunkSums;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/**
 * The digests of consecutive chunks, and the checksums with which a recipient finds those chunks in its previous
 * version of the file. Threads may set different chunks at once.
 */
public final class Fingerprints {
    private final ByteBuffer digests;
    private final ByteBuffer sums;

    public Fingerprints(int chunkCount) {
        digests = ByteBuffer.allocate(chunkCount * Digests.DIGEST_BYTES);
        sums = ByteBuffer.allocate(chunkCount * ChunkSums.BYTES);
    }

    /** Computes and stores the digest and checksums of chunk {@code index}. Does not consume the buffer. */
    public void set(int index, ByteBuf chunk) {
        digests.put(index * Digests.DIGEST_BYTES, Digests.ofChunk(chunk));
        sums.putLong(index * ChunkSums.BYTES, ChunkSums.of(chunk));
    }

    /** The concatenated digests; must not be modified. */
    public byte[] digests() {
        return digests.array();
    }

    /** The concatenated checksums; must not be modified. */
    public byte[] sums() {
        return sums.array();
    }
}
