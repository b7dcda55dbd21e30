package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Content that is open for reading: a file, or a whole directory as one stream of bytes. It is either the content that
 * this node sends, or a stored copy that this node compares with incoming content. Reads fail with {@link
 * StoreException.Kind#SOURCE_CHANGED} if the content has changed since it was opened. The methods block and are
 * thread-safe.
 */
public interface SourceContent extends ChunkFile, Closeable {
    /** The path with which the content was opened. */
    Path path();

    /** The size of the content when it was opened. */
    long sizeBytes();

    /** An estimate of the bytes that are holes, from 0 to {@link #sizeBytes}. */
    default long holeBytes() {
        return 0;
    }

    /** The mode and modification time of the content when it was opened; by default, unknown. */
    default FileMetadata metadata() {
        return FileMetadata.UNKNOWN;
    }

    /** Reads the whole content into an array, and fails if it changes meanwhile. Use only for small content. */
    default byte[] readAll() throws StoreException {
        byte[] bytes = readOnce();
        if (mayChangeUndetected() && !Arrays.equals(bytes, readOnce())) {
            throw readsDifferException();
        }
        return bytes;
    }

    private byte[] readOnce() throws StoreException {
        byte[] bytes = new byte[Math.toIntExact(sizeBytes())];
        read(0, bytes.length, Unpooled.wrappedBuffer(bytes).clear());
        return bytes;
    }

    /** If {@link #mayChangeUndetected} holds, reads the chunks again, and fails if {@code isUnchanged} rejects one. */
    default void requireUnchanged(
            IntStream chunks, int chunkBytes, ByteBuf buffer, BiPredicate<Integer, ByteBuf> isUnchanged)
            throws StoreException {
        for (int chunk : mayChangeUndetected() ? chunks.toArray() : new int[0]) {
            long position = (long) chunk * chunkBytes;
            read(position, (int) Math.min(chunkBytes, sizeBytes() - position), buffer.clear());
            if (!isUnchanged.test(chunk, buffer)) {
                throw readsDifferException();
            }
        }
    }

    /** Whether another program can change the content without making reads fail, for example through a memory mapping. */
    default boolean mayChangeUndetected() {
        return false;
    }

    /**
     * Whether the change time (ctime) of any of the content's files has changed since the content was opened. A writer
     * can restore a file's modification time, but not its change time.
     */
    default boolean hasNewChangeTime() {
        return false;
    }

    /**
     * Writes the content's dirty pages to the disk, so that the next write through a memory mapping updates the change
     * time.
     *
     * @return whether {@link #hasNewChangeTime} will detect every later change
     */
    default boolean flush() {
        return false;
    }

    /** Whether {@link #flush} can cost less than reading the whole content again. */
    default boolean isWorthFlushing() {
        return sizeBytes() > DirectFile.CACHED_BYTES;
    }

    /** Returns the exception to throw when two reads of the same range have returned different bytes. */
    default StoreException readsDifferException() {
        return new StoreException(
                StoreException.Kind.SOURCE_CHANGED,
                path() + " changed while it was being sent; send it again when it is no longer being modified");
    }

    /**
     * Accepts this stored copy as the result of an incoming transfer, whose content has proved identical. If the
     * content is a single file, applies the given metadata to the file and syncs it to disk. A stored version of a
     * directory becomes the current version. An entry of the node's download cache is left unchanged.
     *
     * @throws StoreException if the content has been modified, renamed or removed since it was opened
     */
    default void keepAsReceived(FileMetadata metadata) throws StoreException {}

    @Override
    void close() throws StoreException;
}
