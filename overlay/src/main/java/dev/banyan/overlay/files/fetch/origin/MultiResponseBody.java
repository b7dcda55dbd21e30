package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.core.BodyExtent;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;

/**
 * A byte range that is read from as many responses as necessary, because each may start earlier, and end earlier or
 * later, than requested (RFC 9110, 15.3.7). One thread reads; any thread may close it.
 */
final class MultiResponseBody extends HttpTransport.Body {
    @FunctionalInterface
    interface RangeRequester {
        /** Returns a response whose {@link BodyExtent} contains the offset. */
        OriginResponse requestFrom(long offset) throws OriginException;
    }

    private final RangeRequester requests;
    private final long end;
    private volatile OriginResponse part;
    private volatile boolean closed;
    private long position;
    private long partEnd;

    /** Takes ownership of the first response. */
    MultiResponseBody(OriginResponse first, long offset, long end, RangeRequester requests) throws OriginException {
        this.requests = requests;
        this.end = end;
        this.part = first;
        this.position = offset;
        skipToPosition();
    }

    private void skipToPosition() throws OriginException {
        BodyExtent extent = BodyExtent.of(part.head()).orElseThrow();
        partEnd = extent.end();
        try {
            part.resumableBody().skipNBytes(position - extent.start());
        } catch (IOException e) {
            part.close();
            throw e instanceof OriginException known ? known : broken(e);
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (position == end) {
            return -1;
        }
        if (position == partEnd) {
            part.close();
            part = requests.requestFrom(position);
            if (closed) {
                part.close();
                throw broken(new ClosedChannelException());
            }
            skipToPosition();
        }
        int count = part.body().read(into, offset, (int) Math.min(length, Math.min(end, partEnd) - position));
        if (count < 0) {
            throw broken(new EOFException("a range ended at byte " + position + " instead of " + partEnd));
        }
        position += count;
        // Reading to the end of the body also returns the connection to the pool.
        if (position == partEnd && part.body().read() >= 0) {
            throw broken(new IOException("a response is longer than its Content-Range"));
        }
        return count;
    }

    private OriginException broken(IOException cause) {
        return OriginException.disconnected(part.head().url(), cause);
    }

    @Override
    public void close() {
        closed = true;
        part.close();
    }
}
