package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.bulk.delta.ChunkSums;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/** What the source tells of successive chunks: their digests, and the sums by which they are looked for in earlier versions. One thread. */
public final class Fingerprints {
    private final ByteBuffer digests;
    private final ByteBuffer sums;

    /** Room for so many chunks. */
    public Fingerprints(int chunks) {
        digests = ByteBuffer.allocate(chunks * Digests.DIGEST_BYTES);
        sums = ByteBuffer.allocate(chunks * ChunkSums.BYTES);
    }

    /** The next chunk has these bytes; the indices of {@code chunk} stay as they are. */
    public void add(ByteBuf chunk) {
        digests.put(Digests.ofChunk(chunk));
        sums.putLong(ChunkSums.of(chunk));
    }

    /** The digests one after the other; not to be changed. */
    public byte[] digests() {
        return digests.array();
    }

    /** The sums one after the other; not to be changed. */
    public byte[] sums() {
        return sums.array();
    }
}
