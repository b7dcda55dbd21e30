package dev.banyan.server.mirror.http;

import dev.banyan.overlay.base.BlockInputStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Streams a byte range of a file that the group is still downloading. Until that shared download reaches the range, the range's
 * first bytes (the <i>lead</i>) are taken from the origin and returned one at a time, so that the client does not time out. Used by
 * the handler's thread only.
 */
final class AwaitedRange extends BlockInputStream {
    /** The pause before each byte of the lead; well below the read timeouts of clients. */
    static final Duration BYTE_INTERVAL = Duration.ofSeconds(2);

    /**
     * The size of the lead; enough for two hours of waiting. A range must be longer, so that its response is
     * still incomplete, and can be aborted, if these bytes differ from the shared download.
     */
    static final int LEAD_BYTES = 4096;

    /** Requests the first bytes of the range from the origin. */
    @FunctionalInterface
    interface LeadSource {
        byte[] request() throws IOException;
    }

    private final InputStream shared;
    private final LeadSource leadSource;
    private final Duration interval;
    private final FutureTask<Integer> arrival;
    private byte[] lead = new byte[0];
    private int returnedBytes;
    private boolean hasArrived;

    /** @param content the shared download, positioned at the start of the range; closing it must abort a blocked read */
    AwaitedRange(InputStream content, LeadSource leadSource, Duration interval) {
        InputStream buffered = new BufferedInputStream(content);
        this.shared = buffered;
        this.leadSource = leadSource;
        this.interval = interval;
        this.arrival = new FutureTask<>(() -> MirroredResponse.peek(buffered, LEAD_BYTES));
        // Use a new thread, at most one per handler: in the node's pool, this long wait would starve other requests.
        Thread.ofPlatform().name("banyan-http-mirror-range").daemon().start(arrival);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (hasArrived || awaitArrival()) {
            return shared.read(into, offset, length);
        }
        if (returnedBytes == 0) {
            lead = leadSource.request();
        }
        if (returnedBytes == lead.length) {
            throw new IOException("the shared download has not reached the range");
        }
        into[offset] = lead[returnedBytes++];
        return 1;
    }

    /** Waits up to one interval for the range to arrive. If it does, verifies and skips the returned lead bytes. */
    private boolean awaitArrival() throws IOException {
        try {
            arrival.get(interval.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
        if (!Arrays.equals(shared.readNBytes(returnedBytes), Arrays.copyOf(lead, returnedBytes))) {
            throw new IOException("the origin's range differs from the shared download");
        }
        hasArrived = true;
        return true;
    }

    @Override
    public void close() throws IOException {
        shared.close();
    }
}
