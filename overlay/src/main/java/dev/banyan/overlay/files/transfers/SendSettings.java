package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.plan.StripePlanner;
import dev.banyan.overlay.engine.bulk.transfer.StripeSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.config.Section;

/**
 * The settings of a source, and its choice of chunk sizes and stripes.
 *
 * @param spool where piped input is buffered
 * @param chunkBytesMax the largest preferred chunk size, except on a fast LAN; a power of two
 * @param stripes maximum number of stripes
 * @param fanOut maximum number of children in the group's tree
 * @param retainedBytesMax disk space for the sent versions from which patches are made
 */
public record SendSettings(SpoolSettings spool, int chunkBytesMax, int stripes, int fanOut, long retainedBytesMax) {
    /** Target number of chunks of a delta transfer, unless that would make them smaller than the minimum. */
    private static final int DELTA_CHUNKS_MAX = 16_384;

    /** The minimum chunk size for a small LAN group. A just-started node uses 25 % less CPU time than with 64 KiB. */
    private static final int LAN_CHUNK_BYTES_MIN = 256 * 1024;

    /** Doubling this size would save a little more CPU time, but double the memory that every recipient needs. */
    private static final int LAN_CHUNK_BYTES_MAX = 2 << 20;

    /** The target chunk count for a small LAN group. Filling its two-level pipeline takes at most 5 % of the time. */
    private static final int LAN_CHUNKS_MIN = 160;

    /**
     * The smallest file that gets large chunks on a LAN. Filling the pipeline with them takes 20 ms at 1 Gbit/s, which
     * is more than they would save on a smaller file.
     */
    private static final int LAN_FILE_BYTES_MIN = 8 << 20;

    /**
     * From this file size on, a delta transfer on a fast LAN uses larger chunks. Small chunks would cost seconds if the
     * whole content has changed, and otherwise save only milliseconds.
     */
    private static final int LAN_DELTA_FILE_BYTES_MIN = 160 << 20;

    /** The most recipients of a striped transfer that count as a small LAN group. */
    private static final int LAN_RECIPIENTS_MAX = 20;

    /** A chunk of this size occupies a link of 100 Mbit/s for 84 ms. */
    private static final int CHUNK_BYTES_MAX = 1 << 20;

    /** The smallest file that is striped when sent to all members. Smaller ones follow the tree, without a plan. */
    private static final long STRIPED_BYTES_MIN = 1024 * 1024;

    public static SendSettings from(Section bulk, int fanOut) {
        return new SendSettings(
                SpoolSettings.from(bulk.section("spool")),
                CHUNK_BYTES_MAX,
                // With more stripes, a lost member interrupts less of the file, but each chunk takes more hops.
                bulk.intBetween(1, StripeSet.COUNT_MAX, "stripes", 4),
                fanOut,
                bulk.bytesBetween(0, TransferHeader.FILE_BYTES_MAX, "retain-sent", 4L << 30));
    }

    /**
     * The number of stripes of a transfer to all members. A small file has one, because it arrives sooner than a plan would. A larger one is
     * striped even without recipients, so that members that join later download it from each other instead of from the source.
     */
    int stripesFor(long fileBytes, int recipients) {
        return fileBytes < STRIPED_BYTES_MIN ? 1 : StripePlanner.stripesFor(Math.max(2, recipients), stripes);
    }

    /** The number of stripes of a transfer to selected members, which needs a plan even for a small file. */
    public int stripesForSelected(long fileBytes, int recipients) {
        long chunks = 1 + fileBytes / TransferHeader.CHUNK_BYTES_MIN;
        return (int) Math.min(chunks, StripePlanner.stripesFor(recipients, stripes));
    }

    /** A chunk size that is small enough to pipeline through a tree and large enough to have little overhead. */
    public int preferredChunkBytes(long fileBytes, int stripes) {
        return roundToChunkSize(pipeliningChunkBytes(fileBytes, stripes), chunkBytesMax);
    }

    private long pipeliningChunkBytes(long fileBytes, int stripes) {
        // Filling a pipeline of four levels should take little time: 4 x fan-out x chunk <= file / 10. With stripes,
        // it is 4 x stripes x chunk <= file / 40, because the transfer then takes only as long as sending one copy.
        return fileBytes / (stripes == 1 ? 10L * 4 * Math.max(1, fanOut) : 40L * 4 * stripes);
    }

    /** Clamps {@code bytes} between the minimum chunk size and {@code bytesMax}, and rounds down to a power of two. */
    static int roundToChunkSize(long bytes, int bytesMax) {
        return (int) Long.highestOneBit(Math.max(TransferHeader.CHUNK_BYTES_MIN, Math.min(bytesMax, bytes)));
    }

    /**
     * The chunk size on a fast LAN, where the CPU time per chunk limits a transfer sooner than pipelining does. On
     * links of unequal speed, these chunks would cost up to a third more time.
     */
    int preferredChunkBytesOnLan(long fileBytes, int stripes, int recipients) {
        boolean isShallowTree = recipients <= (stripes > 1 ? LAN_RECIPIENTS_MAX : 1) && fileBytes >= LAN_FILE_BYTES_MIN;
        long shallowTreeChunkBytes = Math.max(fileBytes / LAN_CHUNKS_MIN, LAN_CHUNK_BYTES_MIN);
        return roundToChunkSize(
                Math.max(isShallowTree ? shallowTreeChunkBytes : 0, pipeliningChunkBytes(fileBytes, stripes)),
                LAN_CHUNK_BYTES_MAX);
    }

    /**
     * The chunk size for recipients that may have a previous version. The chunks are small, because even a small change
     * requires a whole chunk to be sent. The price is CPU time: 1.6 times as much for a file of 1 GB.
     */
    int preferredChunkBytesForDelta(long fileBytes, int stripes, boolean onFastLan) {
        long minChunkBytes = onFastLan && fileBytes >= LAN_DELTA_FILE_BYTES_MIN
                ? LAN_CHUNK_BYTES_MIN
                : TransferHeader.CHUNK_BYTES_MIN;
        long deltaChunkBytes = Math.max(minChunkBytes, Long.highestOneBit(fileBytes / DELTA_CHUNKS_MAX) * 2);
        return (int) Math.min(deltaChunkBytes, preferredChunkBytes(fileBytes, stripes));
    }
}
