package dev.banyan.overlay.engine.bulk.disk;

import io.netty.buffer.ByteBuf;

/** A file from which a transfer's chunks are read: the source's original, or a recipient's copy. Blocking and thread-safe. */
public interface ChunkFile {
    /**
     * Appends {@code length} bytes from {@code position} of the file to {@code into}, whose capacity must suffice.
     *
     * @throws StoreException if the read fails; {@code into} may then hold some of the bytes
     */
    void read(long position, int length, ByteBuf into) throws StoreException;

    /** Closes the file, which makes reads that are in progress fail. Repeated calls do nothing. */
    void close() throws StoreException;
}
