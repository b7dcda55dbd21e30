package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;

/**
 * Content that the patch encoder or decoder reads at arbitrary positions. The content does not change while it is in
 * use. The encoder and the decoder read large ranges and cache them.
 */
public interface PatchInput {
    long sizeBytes();

    /** Reads exactly {@code length} bytes at {@code position}. An exception ends the encoding or decoding. */
    void read(long position, byte[] into, int offset, int length) throws IOException;
}
