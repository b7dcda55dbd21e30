package dev.banyan.overlay.base;

import java.io.IOException;
import java.io.InputStream;

/** A base class for input streams that implement only the array form of {@code read}; the single-byte form delegates to it. */
public abstract class BlockInputStream extends InputStream {
    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public abstract int read(byte[] into, int offset, int length) throws IOException;
}
