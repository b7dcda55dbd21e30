package dev.banyan.server.admin.image;

import dev.banyan.overlay.base.BlockInputStream;
import java.io.IOException;
import java.io.InputStream;

/** A stream that fails once more than an allowed number of bytes have been read. */
final class LimitedInput extends BlockInputStream {
    private final InputStream in;
    private final String errorMessage;
    private long remainingBytes;

    LimitedInput(InputStream in, long allowedBytes, String errorMessage) {
        this.in = in;
        this.remainingBytes = allowedBytes;
        this.errorMessage = errorMessage;
    }

    /** Sets the number of bytes that may be read from now on. */
    void setRemaining(long bytes) {
        remainingBytes = bytes;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = in.read(into, offset, length);
        remainingBytes -= Math.max(0, count);
        if (remainingBytes < 0) {
            throw new IOException(errorMessage);
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
