package dev.banyan.overlay.live.core;

import org.jspecify.annotations.Nullable;

/** A reader of a stream's log: a neighbour to which it is sent, or a local subscription. */
final class Cursor {
    final StreamState stream;
    final Outlet outlet;
    /** The stream on the link, where the outlet is one. */
    final @Nullable Channel channel;
    /** The next byte it takes. */
    long offset;
    /** It may take what lies below this. */
    long until;
    /** It has said where it is; only then it takes anything. */
    boolean open;
    /** Nobody waits for it. */
    boolean demoted;

    private long paceSinceNanos;
    private long paceBytes;

    /** The standstill of the stream in which it was told last that all wait for it. */
    long blockTold;

    /** What its archived stream adds to the backlog of its subscription. */
    long backlogBytes;

    /** It stands in the outlet's line. */
    boolean queued;

    /** Where it stood when the stream's stillness began to be watched. */
    long watchedOffset;

    Cursor(StreamState stream, Outlet outlet, @Nullable Channel channel) {
        this.stream = stream;
        this.outlet = outlet;
        this.channel = channel;
    }

    /** Bytes that it may take now. */
    long available() {
        return open ? Math.min(until, stream.have) - offset : 0;
    }

    /** Whether the log keeps what it has not taken yet. */
    boolean gates() {
        return open && !demoted;
    }

    /**
     * It was too slow, and takes these bytes now. Whoever has caught up is waited for again, and so is who has read for a whole grace as fast
     * as one must, though a gap lies behind it.
     */
    void forgive(long bytes, long nowNanos, LiveSettings settings) {
        long graceNanos = settings.slowGrace().toNanos();
        long nanos = nowNanos - paceSinceNanos;
        paceBytes += bytes;
        boolean steady = false;
        if (nanos >= graceNanos) {
            // A longer pause is none of reading steadily.
            double wantedBytes = (double) settings.slowProgressBytes() * nanos / graceNanos;
            steady = nanos < 2 * graceNanos && paceBytes >= wantedBytes;
            paceSinceNanos = nowNanos;
            paceBytes = 0;
        }
        demoted = offset + bytes < stream.have && !steady;
    }

    void openAt(long from, long limit) {
        open = true;
        offset = from;
        until = limit;
    }

    void close() {
        open = false;
        demoted = false;
    }
}
