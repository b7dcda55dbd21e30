package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * How one file moves at one node; {@code banyan.bulk}.
 *
 * @param windowBytes most bytes of one transfer received and not yet stored, over all its links; 1 MiB..1 GiB, raised to
 *     four chunks where chunks are large
 * @param upstreamIdle silence after which another neighbour that has more becomes the upstream; positive
 * @param requestWindow most chunks asked for and not yet received, over all links; 1..1024
 * @param requestTimeout when a chunk asked for is asked for elsewhere; positive
 * @param unsentChunksLimit most chunks handed to one link and not yet sent; 1..64
 * @param haveInterval how long news of verified chunks and of progress are gathered at most; positive
 * @param badChunkLimit wrong chunks after which a link is closed; 1..1000
 * @param pagesAhead digest pages the source makes ahead of what its receivers still take; 1..64
 * @param linkLimit most bulk links of one transfer, and as many again to recipients that only dial out; 8..4096
 * @param endGameChunks most chunks lacking with which a late one is asked for from a second neighbour; 0..64, 0: never
 * @param planPatience how long a stripe waits for its plan, and then for the link that the plan wants; positive
 * @param comparePatience how long who may have the file already waits for digests to compare it with, before it takes chunks; not negative
 * @param sourceCopiesMax the copies after which a source serves no more pulls; at least 1, or 0 for no limit
 */
public record TransferSettings(
        long windowBytes,
        Duration upstreamIdle,
        int requestWindow,
        Duration requestTimeout,
        int unsentChunksLimit,
        Duration haveInterval,
        int badChunkLimit,
        int pagesAhead,
        int linkLimit,
        int endGameChunks,
        Duration planPatience,
        Duration comparePatience,
        double sourceCopiesMax) {
    /** Largest window that can be set, and most credit a peer may give ahead of what was sent. */
    public static final long WINDOW_BYTES_MAX = 1L << 30;

    /** Most chunks that one request may ask for. */
    public static final int REQUEST_WINDOW_MAX = 1024;

    private static final long WINDOW_BYTES_MIN = 1L << 20;

    /** Reads {@code banyan.bulk}; errors name the full key. */
    public static TransferSettings from(Section bulk) {
        double sourceCopiesMax = bulk.doubleBetween(0, 1_000_000, "max-source-copies", 0);
        if (sourceCopiesMax > 0 && sourceCopiesMax < 1) {
            throw bulk.bad("max-source-copies", "must be at least 1, or 0 for no limit, was " + sourceCopiesMax);
        }
        return new TransferSettings(
                bulk.bytesBetween(WINDOW_BYTES_MIN, WINDOW_BYTES_MAX, "window"),
                // Shorter repairs sooner; longer than the round trip avoids needless changes.
                bulk.positiveDuration("upstream-idle", Duration.ofMillis(500)),
                bulk.intBetween(1, REQUEST_WINDOW_MAX, "request-window", 16),
                bulk.positiveDuration("request-timeout", Duration.ofSeconds(2)),
                bulk.intBetween(1, 64, "unsent-chunks-limit", 4),
                bulk.positiveDuration("have-interval", Duration.ofMillis(100)),
                bulk.intBetween(1, 1000, "bad-chunk-limit", 3),
                // More: a receiver that has an unfinished copy is sent less of it again.
                bulk.intBetween(1, 64, "pages-ahead", 4),
                // A node needs one to each neighbour in the group's tree and two for each stripe.
                bulk.intBetween(8, 4096, "link-limit", 64),
                // More: a neighbour that gets slow delays the end less, and more may come twice.
                bulk.intBetween(0, 64, "end-game-chunks", 16),
                // Shorter than a plan takes to all members: the source sends more than once.
                bulk.positiveDuration("plan-patience", Duration.ofSeconds(1)),
                // Twice what a page of the largest chunks takes from a slow disk. Shorter: more is sent again where
                // disks are busy.
                bulk.duration("compare-patience", Duration.ofSeconds(5)),
                sourceCopiesMax);
    }
}
