package dev.banyan.overlay.bulk.patch;

import java.io.IOException;

/** Content with random access that does not change while the codec uses it. The codec reads blocks and caches them. */
public interface PatchInput {
    /** Returns the length of the content. */
    long sizeBytes();

    /** Reads exactly {@code length} bytes at {@code position}. An exception ends the encoding or decoding. */
    void read(long position, byte[] into, int from, int length) throws IOException;
}
