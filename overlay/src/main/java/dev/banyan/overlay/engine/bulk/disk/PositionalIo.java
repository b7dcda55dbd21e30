package dev.banyan.overlay.engine.bulk.disk;

import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Positional reads and writes of whole ranges between a file channel and Netty buffers, without an extra copy. */
public final class PositionalIo {
    private PositionalIo() {}

    /** Writes all readable bytes at {@code position}, without changing the indices of {@code bytes}. */
    public static void write(FileChannel channel, long position, ByteBuf bytes) throws IOException {
        long at = position;
        for (ByteBuffer part : bytes.nioBuffers()) {
            while (part.hasRemaining()) {
                at += channel.write(part, at);
            }
        }
    }

    /**
     * Appends exactly {@code length} bytes, starting at {@code position}, to {@code into}, whose capacity must suffice.
     *
     * @throws EOFException if the file ends within the range
     */
    public static void readFully(FileChannel channel, long position, int length, ByteBuf into) throws IOException {
        int done = readUpToEnd(channel, position, length, into);
        if (done < length) {
            throw new EOFException("unexpected end of file at offset " + (position + done) + "; " + (length - done)
                    + " bytes are missing");
        }
    }

    /**
     * Appends {@code length} bytes from {@code position} to {@code into}, or fewer if the file ends, and returns their
     * number.
     */
    static int readUpToEnd(FileChannel channel, long position, int length, ByteBuf into) throws IOException {
        int done = 0;
        while (done < length) {
            int count = into.writeBytes(channel, position + done, length - done);
            if (count < 0) {
                return done;
            }
            done += count;
        }
        return done;
    }
}
