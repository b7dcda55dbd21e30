package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.core.BodyExtent;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;

/**
 * A byte range that is read from as many responses as necessary, because a response may start before the requested
 * offset, and end before or after the requested end (RFC 9110, 15.3.7). One thread reads; any thread may close it.
 */
final class MultiResponseBody extends HttpTransport.Body {
    @FunctionalInterface
    interface RangeRequester {
        /** Returns a response whose {@link BodyExtent} contains the offset. */
        OriginResponse requestFrom(long offset) throws OriginException;
    }

    private final RangeRequester requester;
    private final long end;
    private volatile OriginResponse response;
    private volatile boolean closed;
    private long position;
    private long responseEnd;

    /** Takes ownership of the first response. */
    MultiResponseBody(OriginResponse first, long offset, long end, RangeRequester requester) throws OriginException {
        this.requester = requester;
        this.end = end;
        this.response = first;
        this.position = offset;
        skipToPosition();
    }

    private void skipToPosition() throws OriginException {
        BodyExtent extent = BodyExtent.of(response.head()).orElseThrow();
        responseEnd = extent.end();
        try {
            response.resumableBody().skipNBytes(position - extent.start());
        } catch (IOException e) {
            response.close();
            throw e instanceof OriginException known ? known : disconnected(e);
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (position == end) {
            return -1;
        }
        if (position == responseEnd) {
            response.close();
            response = requester.requestFrom(position);
            if (closed) {
                response.close();
                throw disconnected(new ClosedChannelException());
            }
            skipToPosition();
        }
        int count = response.body().read(into, offset, (int) Math.min(length, Math.min(end, responseEnd) - position));
        if (count < 0) {
            throw disconnected(new EOFException("a range ended at byte " + position + " instead of " + responseEnd));
        }
        position += count;
        // Reading to the end of the body also returns the connection to the pool.
        if (position == responseEnd && response.body().read() >= 0) {
            throw disconnected(new IOException("a response is longer than its Content-Range"));
        }
        return count;
    }

    private OriginException disconnected(IOException cause) {
        return OriginException.disconnected(response.head().url(), cause);
    }

    @Override
    public void close() {
        closed = true;
        response.close();
    }
}
