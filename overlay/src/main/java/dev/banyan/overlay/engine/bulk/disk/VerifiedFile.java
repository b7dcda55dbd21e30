package dev.banyan.overlay.engine.bulk.disk;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * A file whose reads are verified. Any range can be requested, but the underlying file is always read in whole chunks.
 * Each chunk is compared with its SHA-256 or its {@link ChunkDigests#checksum checksum} before any of its bytes are
 * returned. Reads block, and may run on several threads at once.
 */
public final class VerifiedFile implements ChunkFile {
    /** The expected digests. */
    @FunctionalInterface
    public interface ChunkDigests {
        /** Returns the expected SHA-256 of a chunk. Called only for chunks that are available for reading. */
        byte[] of(int index) throws StoreException;

        /** Returns the CRC-32 that a chunk had when its SHA-256 was verified, if that is known. */
        default OptionalInt checksum(int index) throws StoreException {
            return OptionalInt.empty();
        }
    }

    private final ChunkFile file;
    private final long sizeBytes;
    private final int chunkBytes;
    private final ChunkDigests digests;

    /** Wraps a file, which is closed with this object. */
    public VerifiedFile(ChunkFile file, long sizeBytes, int chunkBytes, ChunkDigests digests) {
        this.file = file;
        this.sizeBytes = sizeBytes;
        this.chunkBytes = chunkBytes;
        this.digests = digests;
    }

    /** Wraps a file that this process is writing, and whose chunk checksums are recorded in {@code checksums}. */
    public VerifiedFile(
            ChunkFile file, long sizeBytes, int chunkBytes, ChunkDigests digests, ChunkChecksums checksums) {
        this(file, sizeBytes, chunkBytes, new ChunkDigests() {
            @Override
            public byte[] of(int index) throws StoreException {
                return digests.of(index);
            }

            @Override
            public OptionalInt checksum(int index) {
                return checksums.find(index);
            }
        });
    }

    public ChunkDigests digests() {
        return digests;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /** The length of every chunk except the last. */
    public int chunkBytes() {
        return chunkBytes;
    }

    public int chunkCount() {
        return Math.toIntExact(Math.ceilDiv(sizeBytes, chunkBytes));
    }

    public byte[] digest(int index) throws StoreException {
        return digests.of(index);
    }

    /**
     * Appends the verified bytes of a range to {@code into}. Every chunk that the range touches is read in full.
     *
     * @throws StoreException of kind {@link StoreException.Kind#SOURCE_CHANGED} if a chunk does not match its expected
     *     digest
     */
    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        long end = position + length;
        long at = position;
        while (at < end) {
            int index = (int) (at / chunkBytes);
            long start = (long) index * chunkBytes;
            int size = (int) Math.min(chunkBytes, sizeBytes - start);
            int partBytes = (int) (Math.min(end, start + size) - at);
            if (partBytes == size) {
                readChunk(index, size, into);
            } else {
                ByteBuf chunk = Unpooled.wrappedBuffer(new byte[size]).clear();
                readChunk(index, size, chunk);
                into.writeBytes(chunk, (int) (at - start), partBytes);
            }
            at += partBytes;
        }
    }

    /** Like {@link #read}, for a caller that verifies the bytes itself. */
    public void readUnverified(long position, int length, ByteBuf into) throws StoreException {
        file.read(position, length, into);
    }

    /**
     * Reads the whole file, and passes each chunk to {@code reader} in a buffer that is valid only until {@code reader}
     * returns.
     */
    public void forEachChunk(Consumer<ByteBuffer> reader) throws StoreException {
        ByteBuf chunk = Unpooled.wrappedBuffer(new byte[(int) Math.min(chunkBytes, sizeBytes)]);
        for (long position = 0; position < sizeBytes; position += chunkBytes) {
            read(position, (int) Math.min(chunkBytes, sizeBytes - position), chunk.clear());
            reader.accept(chunk.nioBuffer());
        }
    }

    private void readChunk(int index, int size, ByteBuf into) throws StoreException {
        int begin = into.writerIndex();
        file.read((long) index * chunkBytes, size, into);
        ByteBuf chunk = into.slice(begin, size);
        if (!ChunkChecksums.matches(digests.checksum(index), chunk)
                && !Arrays.equals(Digests.ofChunk(chunk), digests.of(index))) {
            into.writerIndex(begin);
            throw new StoreException(
                    StoreException.Kind.SOURCE_CHANGED,
                    "the cached copy is corrupt at offset " + (long) index * chunkBytes + "; check the disk");
        }
    }

    @Override
    public void close() throws StoreException {
        file.close();
    }
}
