package dev.banyan.overlay.files.fetch;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads downloaded content in blocks, from the cache or the origin. One thread reads; any thread may close it to abort a blocked read. */
interface BlockSource extends AutoCloseable {
    /**
     * Identifies a block, so that {@link DeliveredBlocks} can compare the sources of content that has no validator.
     *
     * @param digest its SHA-256
     * @param copy identifies the file or response from which the block was read
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared as a whole.
    record BlockIdentity(byte[] digest, Object copy) {}

    /** The block size that is cheapest to read. May wait for the first data. */
    int blockBytes() throws IOException;

    /**
     * Reads exactly {@code length} bytes, waiting for them. The last block is returned only when the whole content is verified.
     *
     * @return the block's identity; null if a strong validator proves that every source has the same bytes
     */
    @Nullable
    BlockIdentity read(long position, int length, byte[] into, int offset) throws IOException;

    @Override
    void close();
}
