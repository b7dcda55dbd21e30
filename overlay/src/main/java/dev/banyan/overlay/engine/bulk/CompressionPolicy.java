package dev.banyan.overlay.engine.bulk;

import java.util.HashSet;
import java.util.Set;

/** Decides which chunks of one transfer this node compresses. Performs no I/O; not thread-safe. */
final class CompressionPolicy {
    /**
     * The rate below which links count as slow, so that compression pays off. It is about a quarter of the rate at
     * which one CPU core compresses, so little time is lost if compression was unnecessary.
     */
    static final long SLOW_BITS_PER_SECOND = 320_000_000;

    /**
     * The speed of the links is measured in consecutive samples. If chunks have waited this long in total for unwritable links, the sample
     * ends and the links count as slow. If {@link #SAMPLE_BYTES} are sent first, the sample ends and the links count as fast.
     */
    private static final long SAMPLE_NANOS = 100_000_000;

    private static final long SAMPLE_BYTES = SLOW_BITS_PER_SECOND / Byte.SIZE * SAMPLE_NANOS / 1_000_000_000;

    /**
     * Backoff for incompressible content: each time this many bytes fail to shrink, one more chunk is skipped between
     * attempts, up to {@link #SKIPS_MAX}. A successful attempt resets the backoff.
     */
    private static final long FAILED_BYTES_PER_SKIP = 256 * 1024;

    private static final int SKIPS_MAX = 15;

    private final PatchMode mode;
    private final Set<Integer> fullLinks = new HashSet<>();
    private long updatedNanos;
    private long sampleWaitNanos;
    private long sampleSentBytes;
    private boolean slow;
    private long incompressibleBytes;
    private int skippedChunks;

    CompressionPolicy(PatchMode mode) {
        this.mode = mode;
    }

    /**
     * Whether compression pays off on a link. {@code limitBitsPerSecond} is the lowest rate limit on the link, or
     * {@link Long#MAX_VALUE} for none.
     */
    boolean isWorthCompressing(boolean crossSite, long limitBitsPerSecond) {
        return switch (mode) {
            case ALWAYS -> true;
            case NEVER -> false;
            case AUTO -> crossSite || slow || limitBitsPerSecond <= SLOW_BITS_PER_SECOND;
        };
    }

    /** Whether the links, rather than CPUs or disks, have held the transfer below {@link #SLOW_BITS_PER_SECOND}. */
    boolean areLinksSlow() {
        return slow;
    }

    /** Records whether the link is now full: it is not writable, and chunks are waiting for it. */
    void setLinkFull(long nowNanos, int link, boolean full) {
        sampleWaitNanos += fullLinks.isEmpty() ? 0 : nowNanos - updatedNanos;
        updatedNanos = nowNanos;
        if (full) {
            fullLinks.add(link);
        } else {
            fullLinks.remove(link);
        }
        if (sampleWaitNanos >= SAMPLE_NANOS) {
            endSample(true);
        }
    }

    /**
     * Records that a link has accepted a chunk. A sample that has reached {@link #SAMPLE_BYTES} ends only when the next
     * chunk is accepted, so that it includes the time spent waiting for its last chunk to leave.
     */
    void recordSent(int wireBytes) {
        if (sampleSentBytes >= SAMPLE_BYTES) {
            endSample(false);
        }
        sampleSentBytes += wireBytes;
    }

    private void endSample(boolean wasSlow) {
        slow = wasSlow;
        sampleWaitNanos = 0;
        sampleSentBytes = 0;
    }

    /** Returns true to try compressing the next chunk, or counts it as skipped. Backs off after failed attempts. */
    boolean attemptOrSkipNextChunk() {
        boolean shouldAttempt = skippedChunks >= incompressibleBytes / FAILED_BYTES_PER_SKIP;
        skippedChunks = shouldAttempt ? 0 : skippedChunks + 1;
        return shouldAttempt;
    }

    void recordAttempt(int plainBytes, boolean hasShrunk) {
        incompressibleBytes =
                hasShrunk ? 0 : Math.min(incompressibleBytes + plainBytes, SKIPS_MAX * FAILED_BYTES_PER_SKIP);
    }
}
