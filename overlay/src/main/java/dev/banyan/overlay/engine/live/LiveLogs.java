package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the buffered bytes of one group's streams, in one {@link StreamLog} each. Use it only on the group's event loop. */
final class LiveLogs {
    private static final Logger LOG = LoggerFactory.getLogger(LiveShell.class);

    /** Copies up to this size use a plain array. That is faster than the buffer pool, whose code is slow until the JIT has compiled it. */
    private static final int UNPOOLED_BYTES_MAX = 256 << 10;

    private static final class Log {
        final StreamLog bytes;
        final MessageScanner scanner;
        boolean corruptionLogged;

        Log(StreamLog bytes, StreamPosition at) {
            this.bytes = bytes;
            this.scanner = new MessageScanner(bytes, at);
        }
    }

    private final ByteBufAllocator allocator;
    private final Map<StreamId, Log> logs = new HashMap<>();
    /** The buffers, by handle, that await {@link #appendReceived} or {@link #dropReceived}. */
    private final Map<Long, ByteBuf> received = new HashMap<>();

    private long lastHandle;
    /** The stream of the last lookup, whose log is cached in {@link #cachedLog}. Most calls concern the same stream. */
    private @Nullable StreamId cachedStreamId;

    private @Nullable Log cachedLog;

    /** The last unpooled copy. This object holds one reference, so a count of 1 means that the reader has released it. */
    private ByteBuf reusable = Unpooled.EMPTY_BUFFER;

    LiveLogs(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** Replaces the stream's log, if any, with an empty one that starts at an offset, at or before a message boundary. */
    void begin(StreamId stream, long offset, StreamPosition firstBoundary) {
        discard(stream);
        logs.put(stream, new Log(new StreamLog(allocator, offset), firstBoundary));
    }

    /** Appends bytes, and takes ownership of the buffer. */
    void append(StreamId stream, ByteBuf bytes) {
        Log log = log(stream);
        log.bytes.append(bytes);
        log.scanner.advance();
        if (log.scanner.isCorrupt() && !log.corruptionLogged) {
            log.corruptionLogged = true;
            LOG.warn(
                    "stream {} is corrupt after {}: the publisher's node is faulty or malicious; no"
                            + " further messages of this stream are delivered",
                    stream,
                    log.scanner.lastBoundary());
        }
    }

    MessageScanner scanner(StreamId stream) {
        return log(stream).scanner;
    }

    /** Takes ownership of a received buffer until {@link #appendReceived} or {@link #dropReceived}, and returns its handle. */
    long holdReceived(ByteBuf bytes) {
        received.put(++lastHandle, bytes);
        return lastHandle;
    }

    /** Appends the buffer with that handle, except for its first {@code skip} bytes. */
    void appendReceived(StreamId stream, long handle, int skip) {
        ByteBuf bytes = received.remove(handle);
        if (bytes == null) {
            throw new IllegalStateException("no data was received under handle " + handle + " for " + stream);
        }
        append(stream, bytes.skipBytes(skip));
    }

    void dropReceived(long handle) {
        ByteBuf bytes = received.remove(handle);
        if (bytes != null) {
            bytes.release();
        }
    }

    List<ByteBuf> slices(StreamId stream, long from, int bytes) {
        return log(stream).bytes.slices(from, bytes);
    }

    /** Copies a range into a heap buffer, which the caller owns. */
    ByteBuf copy(StreamId stream, long from, int bytes) {
        return log(stream).bytes.copy(from, bytes, emptyHeapBuffer(bytes));
    }

    StreamLog bytes(StreamId stream) {
        return log(stream).bytes;
    }

    private ByteBuf emptyHeapBuffer(int bytes) {
        if (bytes > UNPOOLED_BYTES_MAX) {
            return BufferPools.forMessage(bytes).heapBuffer(bytes, bytes);
        }
        if (reusable.refCnt() > 1 || reusable.capacity() < bytes) {
            // The previous buffer need not be released: it is not pooled, so the garbage collector frees it.
            reusable = Unpooled.wrappedBuffer(new byte[bytes]);
        }
        return reusable.clear().retain();
    }

    void release(StreamId stream, long below) {
        log(stream).bytes.release(below);
    }

    void discard(StreamId stream) {
        Log gone = logs.remove(stream);
        if (gone != null) {
            gone.bytes.discard();
        }
        cachedStreamId = null;
        cachedLog = null;
    }

    void discardAll() {
        received.values().forEach(ByteBuf::release);
        received.clear();
        List.copyOf(logs.keySet()).forEach(this::discard);
    }

    @SuppressWarnings("ReferenceEquality") // identity is only a fast path before the map lookup
    private Log log(StreamId stream) {
        Log known = cachedLog;
        if (known != null && stream == cachedStreamId) {
            return known;
        }
        Log found = logs.get(stream);
        if (found == null) {
            throw new IllegalStateException("no log for " + stream);
        }
        cachedStreamId = stream;
        cachedLog = found;
        return found;
    }
}
