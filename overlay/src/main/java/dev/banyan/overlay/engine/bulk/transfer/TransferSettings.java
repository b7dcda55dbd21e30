package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings of one transfer on one node, read from {@code banyan.bulk}.
 *
 * @param windowBytes maximum bytes of one transfer that are received but not yet stored, over all its links; 1 MiB..1
 *     GiB. The transfer raises the value if it is less than four chunks, or less than two chunks per stripe
 * @param largeWindowBytesMax if the chunk size exceeds 1 MiB, the window grows in proportion to it, up to this limit
 * @param upstreamIdle the minimum time for which a stripe's upstream may send nothing before a neighbour with more
 *     chunks replaces it; positive
 * @param requestTimeout the minimum time after which an unanswered request is retried; it grows on slow links
 * @param pagesAhead how far the source computes digests ahead of the chunks that it sends, in pages of the maximum size
 *     ({@link TransferHeader#CHUNKS_PER_PAGE_MAX} digests); 1..64
 * @param linkLimit maximum number of links of one transfer for each class of peers (see {@link LinkLimits}); 8..4096
 * @param endGameChunks when at most this many chunks, and at most 1/32 of the file's chunks, are missing, a chunk that
 *     its upstream is late in sending may also be requested from a second neighbour (see {@link EndGame}); 0..64, 0 to
 *     disable
 * @param planPatience the time for which a node waits for the plan, and then for the link to a planned parent, before
 *     it chooses another upstream; positive
 * @param comparePatience a node keeps peers from sending the chunks that it may have on disk while it compares them
 *     with the digests. If that makes no progress for this long, it accepts all chunks; not negative
 * @param sourceCopiesMax the source's upload volume, as a multiple of the file size, beyond which it declines pulls; at
 *     least 1, or 0 for no limit
 */
public record TransferSettings(
        long windowBytes,
        long largeWindowBytesMax,
        Duration upstreamIdle,
        Duration requestTimeout,
        int pagesAhead,
        int linkLimit,
        int endGameChunks,
        Duration planPatience,
        Duration comparePatience,
        double sourceCopiesMax) {
    /** The maximum of {@link #windowBytes}, and of the unused credit that a peer may grant. */
    public static final long WINDOW_BYTES_MAX = 1L << 30;

    public static final int CHUNKS_PER_REQUEST_MAX = 1024;

    private static final long WINDOW_BYTES_MIN = 1L << 20;

    /** A window grows to at most the JVM's direct memory divided by this number. */
    private static final int MEMORY_DIVISOR = 32;

    /** Maximum number of outstanding requests of {@link Repairs}, over all links; pulls do not count. */
    static final int REQUEST_WINDOW = 16;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    /** Maximum number of chunks handed to one link and not yet sent. */
    static final int UNSENT_CHUNKS_LIMIT = 4;
    /** The time for which reports of verified chunks and of progress are batched. */
    static final Duration HAVE_INTERVAL = Duration.ofMillis(100);
    /** The number of corrupt chunks at which a link is closed. */
    static final int BAD_CHUNK_LIMIT = 3;

    /** Reads {@code banyan.bulk}; errors name the full key. */
    public static TransferSettings from(Section bulk) {
        return from(bulk, Long.MAX_VALUE);
    }

    /** As {@link #from(Section)}, for a JVM with this much direct memory. */
    public static TransferSettings from(Section bulk, long memoryBytes) {
        double sourceCopiesMax = bulk.doubleBetween(0, 1_000_000, "max-source-copies", 0);
        if (sourceCopiesMax > 0 && sourceCopiesMax < 1) {
            throw bulk.invalid("max-source-copies", "must be at least 1, or 0 for no limit, was " + sourceCopiesMax);
        }
        return new TransferSettings(
                bulk.bytesBetween(WINDOW_BYTES_MIN, WINDOW_BYTES_MAX, "window"),
                Math.min(WINDOW_BYTES_MAX, memoryBytes / MEMORY_DIVISOR),
                // A shorter timeout replaces a failed upstream sooner. The timeout should exceed the round trip, to
                // avoid needless changes of upstream.
                bulk.positiveDuration("upstream-idle", Duration.ofMillis(500)),
                REQUEST_TIMEOUT,
                // With a higher value, a recipient with a partial copy receives the digests earlier. It can then verify
                // more of its stored chunks before they are sent, so fewer are sent needlessly.
                bulk.intBetween(1, 64, "pages-ahead", 4),
                // A node needs one link to each neighbour in the group's tree, and two for each stripe.
                bulk.intBetween(8, 4096, "link-limit", 64),
                // With a higher value, a slow neighbour delays completion less, but more chunks may arrive twice.
                bulk.intBetween(0, 64, "end-game-chunks", 16),
                // If a plan takes longer than this to reach all members, several neighbours of the source may choose
                // the source as their upstream for the same stripe. The source then sends those chunks more than once.
                bulk.positiveDuration("plan-patience", Duration.ofSeconds(1)),
                // The default is twice the time that a slow disk needs to read the chunks of one page at the largest
                // chunk size. With a shorter timeout, more chunks are sent again where disks are busy.
                bulk.duration("compare-patience", Duration.ofSeconds(5)),
                sourceCopiesMax);
    }
}
