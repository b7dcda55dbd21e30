package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/** The position of one reader, a neighbour or a local subscription, in a stream's log. */
final class Cursor {
    final StreamState stream;
    /** The reader. */
    final Outlet outlet;
    /** The stream's state on the link if the outlet is a link; null for a subscription. */
    final @Nullable Channel channel;
    /** The offset of the next byte to read. */
    long offset;
    /** The exclusive offset up to which the reader's flow-control credit allows it to read. */
    long creditEnd;
    /** Whether {@link #openAt} has set the offset, and the cursor was not closed since. If false, it reads nothing. */
    boolean open;
    /** Whether the reader was too slow, so that the log may release bytes that the reader has not read. */
    boolean demoted;

    private long progressSinceNanos;
    private long progressBytes;

    /** The last stall ({@link StreamState#stallNumber}) for which this reader was reported as the cause. */
    long reportedStallNumber;

    /** The memory charged to the subscription for an ended stream that it has yet to finish reading; otherwise 0. */
    long backlogBytes;

    /** Whether the cursor is in its outlet's queue of cursors that have bytes to send or deliver. */
    boolean queued;

    /** The value of {@link #offset} when {@link SlowReaderDetector} began to measure this reader's progress during a stall. */
    long watchedOffset;

    Cursor(StreamState stream, Outlet outlet, @Nullable Channel channel) {
        this.stream = stream;
        this.outlet = outlet;
        this.channel = channel;
    }

    /** Returns the number of bytes that can be read now. */
    long availableBytes() {
        return open ? Math.min(creditEnd, stream.logEnd) - offset : 0;
    }

    /** Whether the log must keep the bytes that this cursor has not read yet. */
    boolean isWaitedFor() {
        return open && !demoted;
    }

    /**
     * Records that a {@link #demoted} reader is about to read {@code bytes} bytes from {@link #offset}. The demotion
     * ends if the reader reaches the end of the log. The demotion also ends if the reader has read steadily for one
     * grace period ({@code banyan.live.slow-grace}), at a rate of at least {@code banyan.live.slow-progress} bytes per
     * period.
     */
    void recordProgress(long bytes, long nowNanos, LiveSettings settings) {
        long graceNanos = settings.slowGrace().toNanos();
        long elapsedNanos = nowNanos - progressSinceNanos;
        progressBytes += bytes;
        boolean steady = false;
        if (elapsedNanos >= graceNanos) {
            // If the measurement has lasted two or more grace periods, the reader has paused, so it is not reading
            // steadily.
            double requiredBytes = (double) settings.slowProgressBytes() * elapsedNanos / graceNanos;
            steady = elapsedNanos < 2 * graceNanos && progressBytes >= requiredBytes;
            progressSinceNanos = nowNanos;
            progressBytes = 0;
        }
        demoted = offset + bytes < stream.logEnd && !steady;
    }

    void openAt(long from, long limit) {
        open = true;
        offset = from;
        creditEnd = limit;
    }

    void close() {
        open = false;
        demoted = false;
    }
}
