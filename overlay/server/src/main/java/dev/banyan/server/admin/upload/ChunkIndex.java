package dev.banyan.server.admin.upload;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.delta.ChunkSums;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The SHA-256 digest and the {@link ChunkSums} of every chunk of an upload. The chunk size follows from the total size. Immutable. */
public final class ChunkIndex {
    /** The most chunks of an upload, which bounds the memory of an index. */
    public static final int CHUNKS_MAX = 32_768;

    /** The largest upload that the format allows. Its chunks have 8 MiB. */
    public static final long BYTES_MAX = 256L << 30;

    private static final int CHUNK_BYTES_MIN = 16 * 1024;
    private static final int DIGEST_BYTES = 32;
    private static final int THREADS_MAX = 8;

    /** Each hashing thread takes the next range of this size, so that the disk still reads almost sequentially. */
    private static final int HASH_RANGE_BYTES = 8 << 20;

    private static final int ENTRY_BYTES = DIGEST_BYTES + ChunkSums.BYTES;

    private final long bytes;
    private final int chunkBytes;
    private final byte[] entries;

    private ChunkIndex(long bytes) {
        if (bytes < 0 || bytes > BYTES_MAX) {
            throw new IllegalArgumentException("an upload must have 0 to " + BYTES_MAX + " bytes, had " + bytes);
        }
        int size = CHUNK_BYTES_MIN;
        while ((long) size * CHUNKS_MAX < bytes) {
            size *= 2;
        }
        this.bytes = bytes;
        this.chunkBytes = size;
        this.entries = new byte[(int) Math.ceilDiv(bytes, size) * ENTRY_BYTES];
    }

    /** Indexes the content, on several processors. Throws {@link IllegalArgumentException} if the content exceeds {@link #BYTES_MAX}. */
    public static ChunkIndex of(SourceContent content) throws StoreException {
        ChunkIndex index = new ChunkIndex(content.sizeBytes());
        int chunksPerRange = Math.max(1, HASH_RANGE_BYTES / index.chunkBytes);
        AtomicInteger next = new AtomicInteger();
        AtomicReference<@Nullable StoreException> failure = new AtomicReference<>();
        IntStream.range(0, Math.min(THREADS_MAX, index.chunkCount() / chunksPerRange + 1))
                .parallel()
                .forEach(_ -> {
                    try {
                        for (int first;
                                failure.get() == null
                                        && (first = next.getAndAdd(chunksPerRange)) < index.chunkCount(); ) {
                            index.hashChunks(content, first, Math.min(index.chunkCount(), first + chunksPerRange));
                        }
                    } catch (StoreException e) {
                        failure.set(e);
                    }
                });
        StoreException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
        return index;
    }

    private void hashChunks(SourceContent content, int first, int end) throws StoreException {
        ByteBuf buffer = Unpooled.buffer(chunkBytes);
        for (int chunk = first; chunk < end; chunk++) {
            content.read(offset(chunk), length(chunk), buffer.clear());

            ByteBuffer.wrap(entries, chunk * ENTRY_BYTES, ENTRY_BYTES)
                    .put(Digests.ofChunk(buffer))
                    .putLong(ChunkSums.of(buffer));
        }
    }

    /**
     * Checks that the content still matches this index. Mutable content is read again, because a write through a memory
     * mapping can leave the modification time unchanged. Skips the chunks that are about to be uploaded, because they
     * are read again and verified anyway.
     */
    public void requireUnchanged(SourceContent content, BitSet chunksToUpload) throws StoreException {
        IntStream chunksToCheck = IntStream.range(0, chunkCount()).filter(chunk -> !chunksToUpload.get(chunk));
        content.requireUnchanged(
                chunksToCheck,
                chunkBytes,
                Unpooled.buffer(chunkBytes),
                (chunk, read) -> ChunkSums.of(read) == checksums(chunk));
    }

    /** Parses the result of {@link #encoded}, or throws {@link IllegalArgumentException}. */
    public static ChunkIndex decode(long bytes, String encoded) {
        ChunkIndex index = new ChunkIndex(bytes);
        byte[] entries = Base64.getDecoder().decode(encoded);
        if (entries.length != index.entries.length) {
            throw new IllegalArgumentException("the index of " + bytes + " bytes must have " + index.chunkCount()
                    + " entries of " + ENTRY_BYTES + " bytes, had " + entries.length + " bytes");
        }
        System.arraycopy(entries, 0, index.entries, 0, entries.length);
        return index;
    }

    /** Returns the digest and the checksums of every chunk, in Base64. */
    public String encoded() {
        return Base64.getEncoder().encodeToString(entries);
    }

    /** Returns the SHA-256 of the index in hexadecimal, which identifies the content. */
    String digest() {
        return Sha256.hex(entries);
    }

    /** The size of the content. */
    public long bytes() {
        return bytes;
    }

    /** The size of every chunk but the last. */
    public int chunkBytes() {
        return chunkBytes;
    }

    public int chunkCount() {
        return entries.length / ENTRY_BYTES;
    }

    /** The position of a chunk in the content. */
    public long offset(int chunk) {
        return (long) chunk * chunkBytes;
    }

    /** The size of a chunk in bytes. */
    public int length(int chunk) {
        return (int) Math.min(chunkBytes, bytes - offset(chunk));
    }

    long checksums(int chunk) {
        return ByteBuffer.wrap(entries).getLong(chunk * ENTRY_BYTES + DIGEST_BYTES);
    }

    /** Whether the {@link #length} bytes at {@code from} have the digest of the chunk. */
    boolean matches(int chunk, byte[] data, int from) {
        return hasDigest(chunk, Digests.ofChunk(Unpooled.wrappedBuffer(data, from, length(chunk))));
    }

    /** The chunks that are not all zeros. Only these are uploaded. */
    public BitSet dataChunks() {
        BitSet chunks = new BitSet();
        IntStream.range(0, chunkCount())
                .filter(chunk -> !hasDigest(chunk, Digests.ofZeros(length(chunk))))
                .forEach(chunks::set);
        return chunks;
    }

    /** The total size of these chunks. */
    public long bytesOf(BitSet chunks) {
        return chunks.stream().mapToLong(this::length).sum();
    }

    private boolean hasDigest(int chunk, byte[] digest) {
        int at = chunk * ENTRY_BYTES;
        return Arrays.equals(digest, 0, DIGEST_BYTES, entries, at, at + DIGEST_BYTES);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ChunkIndex index && bytes == index.bytes && Arrays.equals(entries, index.entries);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(entries);
    }
}
