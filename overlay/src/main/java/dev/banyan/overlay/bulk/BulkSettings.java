package dev.banyan.overlay.bulk;

import dev.banyan.tree.config.BitRate;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * Settings of the shell of bulk transfers, {@code banyan.bulk}.
 *
 * @param hotBytes memory of a node for recently verified chunks; 0..64 GiB
 * @param snapshotInterval least time between two snapshots of a transfer; positive
 * @param inboxBytes most received bytes of one link that wait for the transfer's loop; 1 MiB to just below 2 GiB
 * @param sourceLimitBitsPerSecond bound of what a node sends of all transfers whose source it is; 0 for none
 * @param crossSiteLimitBitsPerSecond limit on the file data into the node's site, and out of it; 0 for none
 * @param resumeKeep how long an unfinished file stays for a later life of the node or a later transfer of the file; 0 if none does
 * @param checkAtOnceBytes chunks up to this size are checked on the event loop that receives them, see {@link #checksAtOnce}; 0 to 4 MiB
 * @param writeTogetherBytes so many bytes of them are written together; 0 to 64 MiB
 * @param writeWithin none waits longer to be written; 0 or more
 * @param receiveOwners whether senders may say whom the files of directories belong to
 * @param patch when patches and compression are used
 */
public record BulkSettings(
        long hotBytes,
        Duration snapshotInterval,
        int inboxBytes,
        long sourceLimitBitsPerSecond,
        long crossSiteLimitBitsPerSecond,
        Duration resumeKeep,
        int checkAtOnceBytes,
        long writeTogetherBytes,
        Duration writeWithin,
        boolean receiveOwners,
        PatchMode patch) {
    /** A file is small if it has fewer chunks of {@link #checkAtOnceBytes}. From this number on, a source chooses larger chunks on any network. */
    private static final long SMALL_FILE_CHUNKS = 1280;

    private static final int SMALL_FILE_CHUNK_FACTOR = 4;

    /** Reads the section {@code banyan.bulk}. */
    public static BulkSettings from(Section section) {
        return new BulkSettings(
                section.bytesBetween(0, 64L << 30, "hot-bytes"),
                section.positiveDuration("snapshot-interval", Duration.ofMillis(100)),
                (int) section.bytesBetween(1 << 20, Integer.MAX_VALUE, "inbox-bytes", 64 << 20),
                section.bitRate(0, BitRate.HIGHEST, "source-limit"),
                section.bitRate(0, BitRate.HIGHEST, "cross-site-limit"),
                section.duration("resume-keep"),
                // The digest of 64 KiB takes 0.04 ms: another thread needs longer to begin and to tell its result.
                (int) section.bytesBetween(0, 4 << 20, "check-at-once", 64 << 10),
                section.bytesBetween(0, 64 << 20, "write-together", 1 << 20),
                section.duration("write-within", Duration.ofMillis(100)),
                section.flag("receive-owners"),
                PatchMode.from(section));
    }

    /**
     * Whether the event loop verifies the chunks of a file, instead of the disk pool. It also verifies the larger chunks that a small file has on a
     * LAN: the pool's parallelism would gain little there, and the hand-offs cost a fresh node a tenth of its CPU time.
     */
    boolean checksAtOnce(long fileBytes, int chunkBytes) {
        boolean isSmallFile = fileBytes < SMALL_FILE_CHUNKS * checkAtOnceBytes;
        return chunkBytes <= (isSmallFile ? SMALL_FILE_CHUNK_FACTOR : 1) * checkAtOnceBytes;
    }
}
