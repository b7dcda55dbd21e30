package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides which files a source on a LAN sends along the group's tree in a few large chunks. Stripes would save each
 * member from uploading a few copies, but every recipient would need a plan and four more connections, which take
 * longer than those copies. On a slow LAN, the tree would take up to four times as long as stripes, so the uplink must
 * be known to be fast. Thread-safe.
 */
final class SmallFilePolicy {
    /** The most bytes of a small file that a member sends to all its children together; 160 ms at 1 Gbit/s. */
    private static final long UPLOAD_BYTES_MAX = 20_000_000;

    /** A fan-out below this does not raise the size limit of small files, because such a tree is deeper. */
    private static final int FAN_OUT_MIN = 4;

    private static final int CHUNK_BYTES_MAX = 256 * 1024;
    private static final int CHUNKS_MIN = 2;
    private static final long FAST_BITS_PER_SECOND_MIN = 500_000_000;
    private static final Duration SLOW_VERDICT_DURATION = Duration.ofHours(1);

    private final LongSupplier nanoClock;
    private volatile long slowUntilNanos;
    private volatile boolean wasFast;

    SmallFilePolicy(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.slowUntilNanos = nanoClock.getAsLong();
    }

    /** Records the rates that this node has measured during any transfer. A low rate proves nothing if the node was waiting for a CPU. */
    void recordRate(AccessRate rate, boolean wasCpuStarved) {
        if (rate.up() >= FAST_BITS_PER_SECOND_MIN) {
            wasFast = true;
            slowUntilNanos = nanoClock.getAsLong();
        } else if (rate.upFull() && !wasCpuStarved) {
            wasFast = false;
            slowUntilNanos = nanoClock.getAsLong() + SLOW_VERDICT_DURATION.toNanos();
        }
    }

    /** Whether no recent transfer has shown the LAN to be slow. */
    boolean isNotKnownToBeSlow() {
        return nanoClock.getAsLong() - slowUntilNanos >= 0;
    }

    /** Whether a transfer has shown the uplink to be fast, and no later one that it is slow. */
    boolean isUplinkFast() {
        return wasFast;
    }

    /** Whether a file counts as small. Applies only to a send to all members of a fast LAN without a rate limit. */
    static boolean isSmall(long fileBytes, int fanOut) {
        return fileBytes <= UPLOAD_BYTES_MAX / Math.max(FAN_OUT_MIN, fanOut);
    }

    /** The chunk size of a small file: a power of two from 16 to 256 KiB. */
    static int chunkBytes(long fileBytes) {
        return SendSettings.roundToChunkSize(fileBytes / CHUNKS_MIN, CHUNK_BYTES_MAX);
    }
}
