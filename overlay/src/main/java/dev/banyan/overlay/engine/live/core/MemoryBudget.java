package dev.banyan.overlay.engine.live.core;

/**
 * Divides a node's memory among its streams. Every open stream is guaranteed {@code banyan.live.minimum-window} bytes,
 * so streams keep moving even between two nodes whose memory is full. The rest, the shared memory, is allocated on
 * demand, up to an equal share per stream. Logs beyond {@code banyan.live.stream-limit} take their minimum from the
 * shared memory; if that is in use, the total exceeds the budget until other streams have released bytes.
 */
final class MemoryBudget {
    private final LiveSettings settings;
    private final long sharedBytes;
    private long usedBytes;
    private int openLogCount;

    /** The memory of those logs in the {@link Archive} that are kept even when open streams need room. */
    long pinnedBytes;
    /** Whether a stream wants more memory than is available. */
    boolean isShort;

    private long redistributedNanos;

    MemoryBudget(LiveSettings settings) {
        this.settings = settings;
        this.sharedBytes = settings.sharedBytes();
    }

    void logOpened() {
        openLogCount++;
    }

    void logClosed(StreamState stream) {
        openLogCount--;
        usedBytes -= stream.sharedBytesUsed;
        stream.sharedBytesUsed = 0;
    }

    /** Whether it is time to redistribute the shared memory, which happens periodically while memory is short. */
    boolean isRedistributionDue(long nowNanos) {
        return isShort && nowNanos >= dueNanos();
    }

    void redistributed(long nowNanos) {
        isShort = false;
        redistributedNanos = nowNanos;
    }

    /** Returns the time of the next redistribution, or {@link Long#MAX_VALUE} if memory is not short. */
    long nextWakeNanos() {
        return isShort ? dueNanos() : Long.MAX_VALUE;
    }

    private long dueNanos() {
        return redistributedNanos + LiveSettings.UPSTREAM_IDLE.toNanos();
    }

    /** Returns the maximum memory of one stream: the minimum window plus an equal share of the rest. */
    long bytesPerStreamMax() {
        return settings.minimumWindowBytes() + unreservedBytes() / Math.clamp(openLogCount, 1, settings.streamLimit());
    }

    /** Returns the shared memory that the minimum windows of additional logs leave. */
    long unreservedBytes() {
        return sharedBytes - Math.max(0, openLogCount - settings.streamLimit()) * settings.minimumWindowBytes();
    }

    /** Returns the highest offset up to which memory allows the stream's log to grow without freeing older bytes. */
    long maxLogEnd(StreamState stream) {
        return stream.logStart + settings.minimumWindowBytes() + stream.sharedBytesUsed + freeBytes();
    }

    long freeBytes() {
        return Math.max(0, unreservedBytes() - usedBytes - pinnedBytes);
    }

    /**
     * Frees the memory that is reserved for a stream that is no longer being received, unless the parent has
     * irrevocable credit from {@link LiveFrame.GrantAhead}. Bytes still in flight are dropped on arrival, unless memory
     * has been reserved again.
     */
    void releaseReservation(StreamState stream) {
        if (!stream.local && stream.grantAheadChannel == null) {
            stream.creditEnd = stream.logEnd;
            recomputeUsage(stream);
        }
    }

    /** Recomputes the shared memory that the stream occupies or has reserved. */
    void recomputeUsage(StreamState stream) {
        long neededBytes = stream.hasLog
                ? Math.max(
                        0, Math.max(stream.creditEnd, stream.logEnd) - stream.logStart - settings.minimumWindowBytes())
                : 0;
        usedBytes += neededBytes - stream.sharedBytesUsed;
        stream.sharedBytesUsed = neededBytes;
    }

    /** Returns the part of {@link #sharedBytes()} that is allocated to open streams; excludes {@link #pinnedBytes}. */
    long usedBytes() {
        return usedBytes;
    }

    long sharedBytes() {
        return sharedBytes;
    }
}
