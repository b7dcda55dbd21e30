package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.base.BlockInputStream;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.files.fetch.cache.OutputFiles;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.core.SegmentPacer;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.Retries;
import dev.banyan.overlay.files.fetch.origin.core.Credentials;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Reads a file too large for the cache, segment by segment. One thread reads; any may close it to abort a read. */
final class SegmentReader extends BlockInputStream {
    /** How many times a failed segment is requested from the group again before the origin is used instead. */
    private static final int REJOINS_MAX = 2;

    /** How long to wait before using the origin, in case a member ahead of this reader can offer the segment. */
    private static final Duration PEER_WAIT = Duration.ofMillis(750);

    /** No segment is requested this close to the expiry of the credentials, to allow for the wait for a segment and for clock skew. */
    private static final Duration EXPIRY_MARGIN = Duration.ofMinutes(1);

    private static final Duration DELIVERY_POLL = Duration.ofMillis(20);

    /** A requested segment. If it had to be transferred, the open cursor prevents its eviction. */
    private record RequestedSegment(String key, SharedCopy copy, SharedCopy.Cursor cursor) {}

    private final Segments segments;
    private final FetchResult result;
    private final SegmentPacer pacer;
    private final Optional<OutputFiles.Output> output;

    /** The current and the prefetched segments, by offset; at most {@link Segments#READ_WINDOW_SEGMENTS}. */
    private final Map<Long, RequestedSegment> window = new ConcurrentHashMap<>();

    private final Retries retries = Retries.forNode();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Verified bytes that have not been returned; they end at {@link #position}. */
    private ByteBuf chunk = Unpooled.EMPTY_BUFFER;

    private final Instant requestDeadline;

    /** The origin's response for all remaining bytes, used instead of segments once the credentials are about to expire. */
    private volatile @Nullable InputStream originResponse;

    private long position;
    private int rejoins;

    SegmentReader(Segments segments, FetchResult result, long position) {
        this.segments = segments;
        this.result = result;
        this.pacer = new SegmentPacer(result.wiring().nanoClock().getAsLong());
        this.position = position;
        this.output = segments.output().get();
        this.requestDeadline = Credentials.expiry(segments.whole().request())
                .map(expiry -> expiry.minus(EXPIRY_MARGIN))
                .orElse(Instant.MAX);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (!chunk.isReadable()) {
            if (position == segments.whole().bytes()) {
                return -1;
            }
            if (originResponse != null || Instant.now().isAfter(requestDeadline)) {
                return originResponse().read(into, offset, length);
            }
            long segmentStart = position - position % segments.segmentBytes();
            try {
                readChunk(segmentStart);
            } catch (SharedCopy.Failure e) {
                release(segmentStart);
                recover(e);
            }
        }
        int count = Math.min(length, chunk.readableBytes());
        chunk.readBytes(into, offset, count);
        return count;
    }

    /** Returns one response for all remaining bytes. A response that has begun outlasts its credentials. */
    private InputStream originResponse() throws IOException {
        InputStream body = originResponse;
        if (body == null) {
            window.keySet().forEach(this::release);
            result.reportBypass("it does not fit into the cache, and its credentials are about to expire");
            body = result.wiring().origin().get().open(segments.whole(), position);
            originResponse = body;
        }
        if (closed.get()) {
            body.close();
            throw new ClosedChannelException();
        }
        return body;
    }

    private void recover(SharedCopy.Failure failure) throws IOException {
        if (failure.fallback() == Fallback.NONE) {
            // A segment's download gives up early if it has received nothing. This reader is in the middle of a file,
            // so it retries longer.
            Duration wait = OriginException.findIn(failure)
                    .flatMap(outage -> retries.delayAfterFailure(
                            outage, position, result.wiring().nanoClock().getAsLong()))
                    .orElseThrow(() -> failure);
            result.wiring().pause().sleep(wait);
        } else if (failure.fallback() == Fallback.BYPASS || rejoins++ == REJOINS_MAX) {
            result.bypass(String.valueOf(failure.getMessage()));
            // The caller retries, and then reads the rest from the origin.
            throw OriginException.disconnected(segments.whole().request().url(), new IOException(failure.getMessage()));
        }
    }

    private void readChunk(long segmentStart) throws IOException {
        boolean isNew = position == segmentStart || !window.containsKey(segmentStart);
        RequestedSegment segment = request(segmentStart);
        if (isNew) {
            prefetchAfter(segmentStart);
        }
        long offsetInSegment = position - segmentStart;
        int chunkBytes = segment.cursor().await(offsetInSegment + 1).chunkBytes();
        int length = (int) Math.min(
                chunkBytes - offsetInSegment % chunkBytes, segment.copy().bytes() - offsetInSegment);
        boolean isLast = offsetInSegment + length == segment.copy().bytes();
        VerifiedFile file = segment.cursor().await(offsetInSegment + length);
        chunk = chunk.capacity() < length ? Unpooled.wrappedBuffer(new byte[length]) : chunk;
        try {
            file.read(offsetInSegment, length, chunk.clear());
            if (isLast && output.isPresent()) {
                output.get().add(segment.key(), segmentStart, file);
            }
        } catch (StoreException e) {
            chunk.clear();
            segment.cursor().failed(file, e);
            return;
        }
        result.setFrom(segment.copy().from());
        position += length;
        if (isLast) {
            release(segmentStart);
            evictBehind(segmentStart);
            rejoins = 0;
        }
    }

    /** Evicts the segment half a cache size before {@code segmentStart}, after waiting for slower members to get it. */
    private void evictBehind(long segmentStart) throws IOException {
        Optional<String> key = segments.keyToEvictBehind(segmentStart);
        if (key.isEmpty()) {
            return;
        }
        // With an output file there is no need to wait: slower members are served from that file.
        while (output.isEmpty()
                && !closed.get()
                && pacer.mustWait(
                        result.wiring().nanoClock().getAsLong(),
                        segments.requests().deliveryCountOf(key.get()))) {
            result.wiring().pause().sleep(DELIVERY_POLL);
        }
        segments.requests().evict(key.get());
    }

    private void prefetchAfter(long segmentStart) throws IOException {
        long end = Math.min(
                segments.whole().bytes(),
                segmentStart + (long) Segments.READ_WINDOW_SEGMENTS * segments.segmentBytes());
        try {
            for (long next = segmentStart + segments.segmentBytes(); next < end; next += segments.segmentBytes()) {
                request(next);
            }
        } catch (SharedCopy.Failure e) {
            // The cache may have room by the time the reader gets there.
        }
    }

    private RequestedSegment request(long segmentStart) throws IOException {
        RequestedSegment segment = window.get(segmentStart);
        if (segment == null) {
            OriginContent content = segments.segmentAt(
                    segmentStart, result.from() == FetchedContent.From.ORIGIN ? Duration.ZERO : PEER_WAIT);
            SharedCopy copy = segments.obtainCopy(content);
            if (copy.bytes() != content.bytes()) {
                throw new SharedCopy.Failure("a cached segment has the wrong length", Fallback.BYPASS, null);
            }
            segment = new RequestedSegment(content.cacheKey().orElseThrow(), copy, copy.open());
            window.put(segmentStart, segment);
        }
        if (closed.get()) {
            release(segmentStart);
            throw new ClosedChannelException();
        }
        return segment;
    }

    private void release(long segmentStart) {
        RequestedSegment segment = window.remove(segmentStart);
        if (segment != null) {
            segment.cursor().close();
        }
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            window.keySet().forEach(this::release);
            output.ifPresent(OutputFiles.Output::closeWhenIdle);
            Optional.ofNullable(originResponse).ifPresent(OriginClient::close);
        }
    }
}
