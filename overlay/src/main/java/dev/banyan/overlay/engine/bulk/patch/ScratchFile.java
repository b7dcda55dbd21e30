package dev.banyan.overlay.engine.bulk.patch;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** A temporary file that is opened by the first write. */
final class ScratchFile implements PatchInput, Closeable {
    private final ScratchSpace scratch;
    private @Nullable FileChannel channel;
    private long sizeBytes;

    ScratchFile(ScratchSpace scratch) {
        this.scratch = scratch;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void read(long position, byte[] into, int from, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(into, from, length);
        while (buffer.hasRemaining()) {
            if (channel == null || channel.read(buffer, position + buffer.position() - from) < 0) {
                throw new EOFException("a temporary file ends before byte " + (position + length));
            }
        }
    }

    void write(long position, byte[] bytes, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, 0, length);
        while (buffer.hasRemaining()) {
            if (channel == null) {
                channel = scratch.open();
            }
            channel.write(buffer, position + buffer.position());
            sizeBytes = Math.max(sizeBytes, position + buffer.position());
        }
    }

    /** Discards everything from {@code position} on; later writes reuse the space. */
    void truncate(long position) {
        sizeBytes = Math.min(sizeBytes, position);
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
