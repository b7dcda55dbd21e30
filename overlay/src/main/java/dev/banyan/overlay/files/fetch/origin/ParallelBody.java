package dev.banyan.overlay.files.fetch.origin;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/**
 * Content that is downloaded as concurrent ranges and read in order. It starts with one range, and adds more after the
 * first successful read, which shows that the origin supports ranges. Not thread-safe: unlike other bodies, it may be
 * closed only by the thread that reads it.
 */
final class ParallelBody extends HttpTransport.Body {
    /**
     * The resources of a download.
     *
     * @param permits shared by all downloads; each range in memory holds one
     * @param threads must not run a task on the calling thread
     */
    record Resources(int connections, int rangeBytes, Semaphore permits, Executor threads) {}

    private record Range(RangeBuffer buffer, CompletableFuture<Void> finished) {}

    private final RangeRequests requests;
    private final Resources resources;
    private final ArrayDeque<Range> ranges = new ArrayDeque<>();
    private long nextOffset;

    /** Takes ownership of one permit, which the caller has acquired. */
    ParallelBody(RangeRequests requests, long offset, Resources resources) {
        this.requests = requests;
        this.resources = resources;
        this.nextOffset = offset;
        requestNextRange(new byte[resources.rangeBytes()]);
    }

    private long unrequestedBytes() {
        return requests.content().bytes() - nextOffset;
    }

    private void requestNextRange(byte[] memory) {
        int bytes = (int) Math.min(memory.length, unrequestedBytes());
        RangeBuffer buffer = new RangeBuffer(requests, memory, nextOffset, bytes);
        nextOffset += bytes;
        CompletableFuture<Void> download;
        try {
            download = CompletableFuture.runAsync(buffer::download, resources.threads());
        } catch (RejectedExecutionException e) {
            download = CompletableFuture.failedFuture(e);
        }
        ranges.add(new Range(buffer, download.whenComplete((_, failure) -> {
            if (failure != null) {
                buffer.fail(new IOException(failure));
            }
        })));
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (ranges.isEmpty()) {
            return -1;
        }
        RangeBuffer first = ranges.element().buffer();
        int count = first.read(into, offset, length);
        if (first.isConsumed()) {
            ranges.remove();
            if (unrequestedBytes() > 0) {
                requestNextRange(first.memory());
            } else {
                resources.permits().release();
            }
        }
        while (ranges.size() < resources.connections()
                && unrequestedBytes() > 0
                && resources.permits().tryAcquire()) {
            requestNextRange(new byte[resources.rangeBytes()]);
        }
        return count;
    }

    @Override
    public void close() {
        for (Range range : ranges) {
            range.buffer().cancel();
            var _ = range.finished().whenComplete((_, _) -> resources.permits().release());
        }
        ranges.clear();
    }
}
