package dev.banyan.overlay.net.link;

/**
 * Sizes the send queue of a bulk link. The queue holds the bytes that the link delivers in the time
 * {@code banyan.link.ahead}, which keeps the network busy while this process waits for a CPU. A longer queue would
 * delay control frames, and would hold chunks that another link could send sooner. Performs no I/O; not
 * thread-safe.
 */
final class SendAhead {
    static final long BYTES_MIN = 8 << 10;

    /** Linux's default maximum for a send buffer. */
    static final long BYTES_MAX = 4 << 20;

    private static final long WINDOW_MIN_NANOS = 200_000_000;

    /** A measurement window this long is assumed to include a pause in sending, and so not to show the link's rate. */
    private static final long WINDOW_MAX_NANOS = 1_000_000_000;

    private final long aheadNanos;
    private final long fastGrowthBytes;
    private long limitBytes = BYTES_MIN;
    private long windowStartNanos;
    private long windowStartBytes;

    /**
     * Creates a limit that starts at {@link #BYTES_MIN}.
     *
     * @param aheadNanos the value of {@code banyan.link.ahead}; if it is 0, the limit is fixed at {@code fastGrowthBytes}
     * @param fastGrowthBytes the queue size up to which the limit may grow with every call of {@link #acked}. Above this
     *     size, the limit at most doubles in each measurement window.
     */
    SendAhead(long aheadNanos, long fastGrowthBytes, long nowNanos) {
        this.aheadNanos = aheadNanos;
        this.fastGrowthBytes = fastGrowthBytes;
        this.windowStartNanos = nowNanos;
    }

    /** Raises the limit to {@code fastGrowthBytes} until the first window has been measured. Use for a link that is probably fast. */
    void startAtFastGrowthLimit() {
        limitBytes = Math.max(BYTES_MIN, fastGrowthBytes);
    }

    long limitBytes() {
        return aheadNanos == 0 ? fastGrowthBytes : limitBytes;
    }

    /** Updates the limit, given the total bytes that the peer has acknowledged. */
    void acked(long nowNanos, long totalBytes) {
        long elapsedNanos = nowNanos - windowStartNanos;
        long targetBytes = (long)
                ((double) (totalBytes - windowStartBytes) * aheadNanos / Math.max(elapsedNanos, WINDOW_MIN_NANOS));
        if (elapsedNanos >= WINDOW_MIN_NANOS) {
            if (elapsedNanos < WINDOW_MAX_NANOS) {
                limitBytes = Math.max(BYTES_MIN, Math.min(targetBytes, Math.min(BYTES_MAX, 2 * limitBytes)));
            }
            windowStartNanos = nowNanos;
            windowStartBytes = totalBytes;
        }
        limitBytes = Math.max(limitBytes, Math.min(targetBytes, fastGrowthBytes));
    }
}
