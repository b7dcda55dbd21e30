package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * Reads a {@link Bundle} by concatenating its parts' cache entries. Recipients verify each part, and request a damaged one separately.
 * Reads therefore do not verify the parts, and only ensure that the bytes have not changed since the transfer first
 * read them. Blocking; thread-safe.
 */
public final class BundleContent implements SourceContent {
    private static final int BLOCK_BYTES = TransferHeader.CHUNK_BYTES_MIN;

    private final ContentCache cache;
    private final Bundle bundle;
    private final Runnable onUnusable;

    /** The CRC-32C of each block when it was first read, by position. */
    private final Map<Long, Long> checksums = new ConcurrentHashMap<>();

    /** Creates a view that keeps no file open. {@code onUnusable} runs if a part is unreadable or changed. */
    public BundleContent(ContentCache cache, Bundle bundle, Runnable onUnusable) {
        this.cache = cache;
        this.bundle = bundle;
        this.onUnusable = onUnusable;
    }

    /** Returns whether the cache has every part, with the stated length. Updates the parts' times of last use. */
    public static boolean isCached(ContentCache cache, Bundle bundle) {
        return bundle.parts().stream()
                .allMatch(part -> cache.find(part.key())
                        .filter(entry -> entry.bytes() == part.bytes())
                        .isPresent());
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        int begin = into.writerIndex();
        readParts(position, length, into);
        // A transfer reads whole chunks, which consist of whole blocks.
        for (int offset = 0; offset < length; offset += BLOCK_BYTES) {
            CRC32C checksum = new CRC32C();
            checksum.update(into.nioBuffer(begin + offset, Math.min(BLOCK_BYTES, length - offset)));
            Long firstChecksum = checksums.putIfAbsent(position + offset, checksum.getValue());
            if (firstChecksum != null && firstChecksum != checksum.getValue()) {
                onUnusable.run();
                throw new StoreException(
                        StoreException.Kind.SOURCE_CHANGED, "a cached layer has changed; check the disk");
            }
        }
    }

    private void readParts(long position, int length, ByteBuf into) throws StoreException {
        long start = 0;
        for (Bundle.Part part : bundle.parts()) {
            long from = Math.max(position, start);
            long to = Math.min(position + length, start + part.bytes());
            if (from < to) {
                Path file = cache.path(part.key());
                try (FileChannel channel = FileChannel.open(file)) {
                    PositionalIo.readFully(channel, from - start, (int) (to - from), into);
                } catch (IOException e) {
                    onUnusable.run();
                    throw StoreException.of("read", file, e);
                }
            }
            start += part.bytes();
        }
    }

    @Override
    public Path path() {
        return cache.directory();
    }

    @Override
    public long sizeBytes() {
        return bundle.bytes();
    }

    @Override
    public void close() {}
}
