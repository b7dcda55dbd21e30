package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the source's content, and tracks which part of it another program may have changed since it was read.
 *
 * <p>A file's times do not show every change: a store through a memory mapping updates them only if its page is clean.
 * So all bytes that were read before the content was {@linkplain SourceContent#flush flushed} are in doubt, and the
 * others only if a change time has moved. Blocking and thread-safe.
 */
final class OriginalWatch implements ChunkFile {
    /**
     * The wait between opening the content and flushing it. File times advance in ticks of up to 10 ms, and a store in
     * the tick of the previous change would leave its page dirty without a new time.
     */
    static final long FLUSH_DELAY_MILLIS = 20;

    private final SourceContent content;
    private final AtomicLong unflushedEnd = new AtomicLong();
    private volatile boolean flushed;

    OriginalWatch(SourceContent content) {
        this.content = content;
    }

    boolean needsFlush() {
        return content.isMutable() && content.isWorthFlushing();
    }

    void flush() {
        flushed = content.flush();
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        if (!flushed) {
            unflushedEnd.accumulateAndGet(position + length, Math::max);
        }
        content.read(position, length, into);
    }

    /** The number of leading bytes that must be read again to be sure that they are unchanged. */
    long doubtfulBytes() {
        if (!content.isMutable()) {
            return 0;
        }
        long end = unflushedEnd.get();
        return end < content.sizeBytes() && !content.isTouched() ? end : content.sizeBytes();
    }

    SourceContent content() {
        return content;
    }

    @Override
    public void close() throws StoreException {
        content.close();
    }
}
