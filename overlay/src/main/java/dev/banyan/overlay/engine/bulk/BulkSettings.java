package dev.banyan.overlay.engine.bulk;

import dev.banyan.tree.config.BitRate;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings of {@code banyan.bulk} for the I/O side of file transfers.
 *
 * @param hotBytes the size of the node's memory cache for recently verified or read chunks; 0 to 64 GiB
 * @param sourceLimitBitsPerSecond the maximum combined send rate of all transfers that originate at this node; 0 for no
 *     limit
 * @param crossSiteLimitBitsPerSecond the maximum rate of file data into the site, and out of it; 0 for no limit
 * @param resumeKeep how long a partial copy is kept for resumption after a restart or by a later transfer of the file;
 *     0 to keep none
 * @param receiveOwners whether this node applies the file owners that the sender of a directory specifies
 * @param patch when a file is sent as a patch against an older version, or compressed
 */
public record BulkSettings(
        long hotBytes,
        long sourceLimitBitsPerSecond,
        long crossSiteLimitBitsPerSecond,
        Duration resumeKeep,
        boolean receiveOwners,
        PatchMode patch) {
    /** A file is small if it is below this multiple of {@link #EVENT_LOOP_VERIFY_BYTES_MAX}, that is, below 80 MiB. */
    private static final long SMALL_FILE_SIZE_FACTOR = 1280;

    private static final int SMALL_FILE_CHUNK_LIMIT_FACTOR = 4;

    /** The minimum time between two reports of a transfer's statistics. */
    static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(250);
    /** The maximum received bytes per link that may wait for the transfer's event loop. */
    static final int INBOX_BYTES = 64 << 20;
    /** The size at which a batch of chunks that were verified on the event loop is written. */
    static final long WRITE_BATCH_BYTES = 1 << 20;
    /** The maximum time that a chunk waits for its batch to fill. */
    static final Duration WRITE_BATCH_DELAY_MAX = Duration.ofMillis(100);

    /** Chunks up to this size are verified on the transfer's event loop; see {@link #verifiesOnEventLoop}. Hashing 64 KiB takes 0.04 ms, which is less than the hand-off to another thread and back. */
    static final int EVENT_LOOP_VERIFY_BYTES_MAX = 64 << 10;

    public static BulkSettings from(Section section) {
        return new BulkSettings(
                section.bytesBetween(0, 64L << 30, "hot-bytes"),
                section.bitRate(0, BitRate.MAX_BITS_PER_SECOND, "source-limit"),
                section.bitRate(0, BitRate.MAX_BITS_PER_SECOND, "cross-site-limit"),
                section.duration("resume-keep"),
                section.flag("receive-owners"),
                PatchMode.from(section));
    }

    /**
     * Whether the chunks of a file are verified on the event loop, instead of on the pool of disk threads. That applies
     * to chunks of up to {@link #EVENT_LOOP_VERIFY_BYTES_MAX}. For a {@linkplain #SMALL_FILE_SIZE_FACTOR small file}, the limit is four
     * times as high. The higher limit admits the 256 KiB chunks that senders use for a small group on a LAN. The
     * pool's parallelism would gain little for a small file, and the hand-offs between threads cost a newly started
     * node a tenth of its CPU time.
     */
    static boolean verifiesOnEventLoop(long fileBytes, int chunkBytes) {
        boolean isSmallFile = fileBytes < SMALL_FILE_SIZE_FACTOR * EVENT_LOOP_VERIFY_BYTES_MAX;
        return chunkBytes <= (isSmallFile ? SMALL_FILE_CHUNK_LIMIT_FACTOR : 1) * EVENT_LOOP_VERIFY_BYTES_MAX;
    }
}
