package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the file or directory that this node sends, and tracks which bytes another program may have changed since they were read.
 *
 * <p>A file's timestamps do not show every change: a write through a memory mapping updates them only if the memory page was clean. Therefore
 * all bytes that were read before the content was {@linkplain SourceContent#flush flushed} must be checked again. Bytes that were read later
 * must be checked only if the change time (ctime) has changed. Blocking and thread-safe.
 */
final class ChangeTrackingReader implements ChunkFile {
    /**
     * The delay between opening the content and flushing it. File timestamps advance in ticks of up to 10 ms. Without the delay, a write just
     * after the flush could fall in the same tick as the previous change, and dirty a memory page without changing the timestamp.
     */
    static final long FLUSH_DELAY_MILLIS = 20;

    private final SourceContent content;
    private final AtomicLong endOfReadsBeforeFlush = new AtomicLong();
    private volatile boolean flushed;

    ChangeTrackingReader(SourceContent content) {
        this.content = content;
    }

    boolean needsFlush() {
        return content.mayChangeUndetected() && content.isWorthFlushing();
    }

    void flush() {
        flushed = content.flush();
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        if (!flushed) {
            endOfReadsBeforeFlush.accumulateAndGet(position + length, Math::max);
        }
        content.read(position, length, into);
    }

    /** Returns how many bytes, from the start of the content, must be read again to rule out a change. */
    long bytesToRecheck() {
        if (!content.mayChangeUndetected()) {
            return 0;
        }
        long end = endOfReadsBeforeFlush.get();
        return end < content.sizeBytes() && !content.hasNewChangeTime() ? end : content.sizeBytes();
    }

    SourceContent content() {
        return content;
    }

    @Override
    public void close() throws StoreException {
        content.close();
    }
}
