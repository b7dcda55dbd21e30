package dev.banyan.overlay.files.fetch.cache;

import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open cache entry, stored blob, or segment of an output file. Every read is verified. When a read fails, the
 * content is evicted or, if it is outside the cache, no longer served. Blocking; thread-safe.
 *
 * @param verifiedFile the file, of which this object takes ownership
 */
public record CachedFile(Path path, VerifiedFile verifiedFile, Consumer<StoreException> onUnusable)
        implements SourceContent, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CachedFile.class);

    /** Evicts or stops serving the content and returns true, unless the read failed because the file was closed. */
    public boolean evictAfterFailure(StoreException failure) {
        if (failure.getCause() instanceof ClosedChannelException) {
            return false;
        }
        onUnusable.accept(failure);
        return true;
    }

    /**
     * Reads the whole content.
     *
     * @throws StoreException if it is damaged
     */
    public void verify() throws StoreException {
        try {
            verifiedFile.forEachChunk(_ -> {});
        } catch (StoreException e) {
            evictAfterFailure(e);
            throw e;
        }
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        try {
            verifiedFile.read(position, length, into);
        } catch (StoreException e) {
            evictAfterFailure(e);
            throw e;
        }
    }

    @Override
    public long sizeBytes() {
        return verifiedFile.sizeBytes();
    }

    @Override
    public void close() {
        try {
            verifiedFile.close();
        } catch (IOException e) {
            LOG.warn("cannot close {}: {}", path, e.toString());
        }
    }
}
