package dev.banyan.overlay.files.fetch.origin;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/** Buffers one byte range of a parallel download in memory. One thread downloads the range while another reads it. */
final class RangeBuffer {
    private final RangeRequests requests;
    private final byte[] memory;
    private final long rangeOffset;
    private final int rangeBytes;

    // Guarded by this.
    private @Nullable InputStream body;
    private @Nullable OriginException failure;
    private int filledBytes;
    private int consumedBytes;

    RangeBuffer(RangeRequests requests, byte[] memory, long rangeOffset, int rangeBytes) {
        this.requests = requests;
        this.memory = memory;
        this.rangeOffset = rangeOffset;
        this.rangeBytes = rangeBytes;
    }

    /** Downloads the range. {@link #read} reports any failure. */
    void download() {
        try (InputStream in = requests.open(rangeOffset, rangeBytes)) {
            registerBody(in);
            int filled = 0;
            while (filled < rangeBytes) {
                int count = in.read(memory, filled, rangeBytes - filled);
                if (count < 0) {
                    throw new EOFException("a range ended after " + filled + " of " + rangeBytes + " bytes");
                }
                filled += count;
                setFilledBytes(filled);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    private synchronized void registerBody(InputStream in) throws OriginException {
        if (failure != null) {
            throw failure;
        }
        body = in;
    }

    private synchronized void setFilledBytes(int filled) {
        filledBytes = filled;
        if (filled == rangeBytes) {
            // The connection returns to the pool, and must no longer be aborted.
            body = null;
        }
        notifyAll();
    }

    synchronized void fail(IOException cause) {
        if (failure == null) {
            failure = cause instanceof OriginException known
                    ? known
                    : OriginException.disconnected(requests.content().request().url(), cause);
        }
        notifyAll();
    }

    /** Waits for at least one byte. Bytes that arrived before a failure are returned first. Requires {@code !isConsumed()}. */
    synchronized int read(byte[] into, int at, int length) throws IOException {
        while (consumedBytes == filledBytes) {
            if (failure != null) {
                throw failure;
            }
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
        int count = Math.min(length, filledBytes - consumedBytes);
        System.arraycopy(memory, consumedBytes, into, at, count);
        consumedBytes += count;
        return count;
    }

    synchronized boolean isConsumed() {
        return consumedBytes == rangeBytes;
    }

    /** Returns the array, which another range may use once this one is consumed. */
    byte[] memory() {
        return memory;
    }

    /** Aborts the download. A request that still awaits its response ends only when that arrives or times out. */
    synchronized void cancel() {
        fail(new ClosedChannelException());
        if (body != null) {
            OriginClient.close(body);
        }
    }
}
