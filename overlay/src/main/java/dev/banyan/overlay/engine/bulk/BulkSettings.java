package dev.banyan.overlay.engine.bulk;

import dev.banyan.tree.config.BitRate;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings of {@code banyan.bulk} for the I/O side of file transfers.
 *
 * @param hotBytes the size of the node's memory cache for recently verified or read chunks; 0 to 64 GiB
 * @param snapshotInterval the minimum time between two reports of a transfer's statistics
 * @param inboxBytes the maximum received bytes per link that may wait for the transfer's event loop
 * @param sourceLimitBitsPerSecond the maximum combined send rate of all transfers that originate at this node; 0 for no
 *     limit
 * @param crossSiteLimitBitsPerSecond the maximum rate of file data into the site, and out of it; 0 for no limit
 * @param resumeKeep how long a partial copy is kept for resumption after a restart or by a later transfer of the file;
 *     0 to keep none
 * @param eventLoopVerifyBytesMax chunks up to this size are verified on the transfer's event loop; see {@link
 *     #verifiesOnEventLoop}
 * @param writeBatchBytes the size at which a batch of chunks that were verified on the event loop is written
 * @param writeBatchDelayMax the maximum time that a chunk waits for its batch to fill
 * @param receiveOwners whether this node applies the file owners that the sender of a directory specifies
 * @param patch when a file is sent as a patch against an older version, or compressed
 */
public record BulkSettings(
        long hotBytes,
        Duration snapshotInterval,
        int inboxBytes,
        long sourceLimitBitsPerSecond,
        long crossSiteLimitBitsPerSecond,
        Duration resumeKeep,
        int eventLoopVerifyBytesMax,
        long writeBatchBytes,
        Duration writeBatchDelayMax,
        boolean receiveOwners,
        PatchMode patch) {
    /** A file is small if it is below this multiple of {@link #eventLoopVerifyBytesMax}, that is, below 80 MiB. */
    private static final long SMALL_FILE_SIZE_FACTOR = 1280;

    private static final int SMALL_FILE_CHUNK_LIMIT_FACTOR = 4;

    private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(250);
    private static final int INBOX_BYTES = 64 << 20;
    private static final long WRITE_BATCH_BYTES = 1 << 20;
    private static final Duration WRITE_BATCH_DELAY_MAX = Duration.ofMillis(100);

    /** Hashing 64 KiB takes 0.04 ms, which is less than the hand-off to another thread and back. */
    private static final int EVENT_LOOP_VERIFY_BYTES_MAX = 64 << 10;

    public static BulkSettings from(Section section) {
        return new BulkSettings(
                section.bytesBetween(0, 64L << 30, "hot-bytes"),
                SNAPSHOT_INTERVAL,
                INBOX_BYTES,
                section.bitRate(0, BitRate.MAX_BITS_PER_SECOND, "source-limit"),
                section.bitRate(0, BitRate.MAX_BITS_PER_SECOND, "cross-site-limit"),
                section.duration("resume-keep"),
                EVENT_LOOP_VERIFY_BYTES_MAX,
                WRITE_BATCH_BYTES,
                WRITE_BATCH_DELAY_MAX,
                section.flag("receive-owners"),
                PatchMode.from(section));
    }

    /**
     * Whether the chunks of a file are verified on the event loop, instead of on the pool of disk threads. That applies
     * to chunks of up to {@link #eventLoopVerifyBytesMax}. For a {@linkplain #SMALL_FILE_SIZE_FACTOR small file}, the limit is four
     * times as high. The higher limit admits the 256 KiB chunks that senders use for a small group on a LAN. The
     * pool's parallelism would gain little for a small file, and the hand-offs between threads cost a newly started
     * node a tenth of its CPU time.
     */
    boolean verifiesOnEventLoop(long fileBytes, int chunkBytes) {
        boolean isSmallFile = fileBytes < SMALL_FILE_SIZE_FACTOR * eventLoopVerifyBytesMax;
        return chunkBytes <= (isSmallFile ? SMALL_FILE_CHUNK_LIMIT_FACTOR : 1) * eventLoopVerifyBytesMax;
    }
}
