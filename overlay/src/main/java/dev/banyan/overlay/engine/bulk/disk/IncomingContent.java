package dev.banyan.overlay.engine.bulk.disk;

import io.netty.buffer.ByteBuf;
import java.io.IOException;

/**
 * Storage for incoming content, which may be written in any order. Blocking; thread-safe as long as concurrent writes
 * do not overlap.
 */
public interface IncomingContent {
    /** Writes all readable bytes at {@code position}, without changing the indices of {@code bytes}. */
    void write(long position, ByteBuf bytes) throws IOException;

    /**
     * Appends {@code length} bytes, starting at {@code position}, to {@code into}, whose capacity must suffice. The
     * range must have been written.
     */
    void read(long position, int length, ByteBuf into) throws IOException;

    /**
     * Extends the content to its full length, because {@link #write} may have skipped trailing zeros. Call after the
     * last write.
     *
     * @throws IOException if writing fails, or another process has changed the length of the content
     */
    void extendToFullLength() throws IOException;

    /**
     * Whether the file system's metadata shows that no other program has modified the written content. If false, the
     * check before the commit must read all of the content back.
     */
    default boolean isUntouched() {
        return false;
    }
}
