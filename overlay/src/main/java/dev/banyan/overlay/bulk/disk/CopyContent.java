package dev.banyan.overlay.bulk.disk;

import io.netty.buffer.ByteBuf;
import java.io.IOException;

/** The bytes of a copy that comes in, in any order. Blocking; several threads, as long as no two write the same piece. */
public interface CopyContent {
    /** Writes all readable bytes at {@code position}; the indices of {@code bytes} stay as they are. */
    void write(long position, ByteBuf bytes) throws IOException;

    /** Appends {@code length} bytes from {@code position} on to {@code into}, whose capacity must suffice; they must have been written. */
    void read(long position, int length, ByteBuf into) throws IOException;

    /**
     * All of it was written: gives it its whole length.
     *
     * @throws IOException also if somebody else has changed it
     */
    void complete() throws IOException;
}
