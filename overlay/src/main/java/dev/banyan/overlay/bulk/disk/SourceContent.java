package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.bulk.transfer.FileMetadata;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;

/**
 * What a source sends, open: a file, or all of a directory as one stream. Reading fails with {@link StoreException.Kind#SOURCE_CHANGED} when it is no
 * longer what it was. Blocking; several threads.
 */
public interface SourceContent extends ChunkFile {
    /** The path it was opened by. */
    Path path();

    /** Its size when it was opened. */
    long sizeBytes();

    /** What else is told of it, when it was opened. */
    FileMetadata metadata();

    /** All of something small. */
    default byte[] readAll() throws StoreException {
        byte[] bytes = new byte[Math.toIntExact(sizeBytes())];
        read(0, bytes.length, Unpooled.wrappedBuffer(bytes).clear());
        return bytes;
    }

    /**
     * Reads successive chunks for what is told of them.
     *
     * <p>Reads the chunks through one buffer; they then lie in the page cache of the system when they are sent shortly
     * after.
     *
     * @param position where the first chunk begins
     * @param bytes length of all the chunks together; the last one may be shorter than the others
     * @param chunkBytes length of the others
     */
    default Fingerprints fingerprints(long position, long bytes, int chunkBytes, ByteBufAllocator allocator)
            throws StoreException {
        int count = Math.toIntExact((bytes + chunkBytes - 1) / chunkBytes);
        Fingerprints chunks = new Fingerprints(count);
        ByteBuf buffer = allocator.directBuffer(chunkBytes, chunkBytes);
        try {
            for (int slot = 0; slot < count; slot++) {
                long done = (long) slot * chunkBytes;
                buffer.clear();
                read(position + done, (int) Math.min(chunkBytes, bytes - done), buffer);
                chunks.add(buffer);
            }
        } finally {
            buffer.release();
        }
        return chunks;
    }

    /**
     * Keeps content that was received earlier and is identical to the incoming content: applies the metadata and syncs it.
     *
     * @throws StoreException if somebody has changed, renamed or removed it since it was opened
     */
    void keep(FileMetadata metadata) throws StoreException;
}
