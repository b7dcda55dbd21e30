package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A {@link BlockSource} that reads the verified chunks of a {@link SharedCopy}. */
final class SharedBlocks implements BlockSource {
    private final SharedCopy copy;
    private final SharedCopy.Cursor cursor;
    private final boolean hasValidator;

    /**
     * @param hasValidator whether the cache key has an HTTP validator. If not, {@link #read} returns each block's
     *     digest, so that a block source with different content is detected at once; a digest of the whole content
     *     would reveal the difference only at the end
     */
    SharedBlocks(SharedCopy copy, boolean hasValidator) {
        this.copy = copy;
        this.cursor = copy.open();
        this.hasValidator = hasValidator;
    }

    SharedCopy copy() {
        return copy;
    }

    @Override
    public int blockBytes() throws IOException {
        return cursor.await(1).chunkBytes();
    }

    @Override
    public @Nullable BlockIdentity read(long position, int length, byte[] into, int offset) throws IOException {
        while (true) {
            VerifiedFile file = cursor.await(position + length);
            ByteBuf block = Unpooled.wrappedBuffer(into, offset, length).clear();
            try {
                file.read(position, length, block);
                if (hasValidator) {
                    return null;
                }
                boolean isChunk = position % file.chunkBytes() == 0
                        && length == Math.min(file.chunkBytes(), file.sizeBytes() - position);
                return new BlockIdentity(
                        isChunk ? file.digest((int) (position / file.chunkBytes())) : Digests.ofChunk(block), file);
            } catch (StoreException e) {
                cursor.failed(file, e);
            }
        }
    }

    @Override
    public void close() {
        cursor.close();
    }
}
