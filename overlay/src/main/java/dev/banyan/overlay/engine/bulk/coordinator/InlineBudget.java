package dev.banyan.overlay.engine.bulk.coordinator;

/** Limits the bytes per second of inline files, which are sent inside their announcements and could otherwise congest a tree link. */
final class InlineBudget {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final long bytesPerSecond;
    private long secondStartNanos = Long.MIN_VALUE / 2;
    private long usedBytes;

    InlineBudget(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Charges the bytes to the current second if they fit its budget, and returns whether they did. */
    boolean tryAcquire(long nowNanos, int bytes) {
        if (nowNanos - secondStartNanos >= SECOND_NANOS) {
            secondStartNanos = nowNanos;
            usedBytes = 0;
        }
        if (usedBytes + bytes > bytesPerSecond) {
            return false;
        }
        usedBytes += bytes;
        return true;
    }
}
