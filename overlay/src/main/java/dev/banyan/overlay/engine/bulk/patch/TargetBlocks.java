package dev.banyan.overlay.engine.bulk.patch;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Finds the gzip members of a patch's target that differ from the base, and stores their deflate blocks and tokens in temporary
 * files.
 */
final class TargetBlocks implements Closeable {
    private static final int RECORD_BYTES = 36;

    /**
     * A member that starts within this many bytes of the end of a run may extend beyond the run. Such a member is
     * therefore decoded, even in the pass that skips runs.
     */
    private static final int RUN_TAIL_BYTES = 1 << 14;

    /**
     * The maximum number of bytes outside all members and runs that the first pass of {@link #scan} tolerates. The
     * limit is 1/64 of the target's size if that is less. Such bytes may belong to a member that was wrongly assumed to
     * be unchanged, in which case the patch treats them as raw bytes instead of tokens.
     */
    private static final int UNEXPLAINED_BYTES_MAX = 1 << 16;

    final ScratchFile tokens;
    private final ScratchFile blockRecords;
    private final byte[] recordBuffer = new byte[RECORD_BYTES];
    private long compressedBytes;

    TargetBlocks(ScratchSpace scratch) {
        tokens = new ScratchFile(scratch);
        blockRecords = new ScratchFile(scratch);
    }

    /**
     * Tokenises the changed members. Only decoding shows where a member ends, so the first pass skips runs on the
     * assumption that runs hold whole members. The assumption is wrong for a member that has an unchanged start and
     * differs later; the rest of such a member then belongs to no known member or run. If there are too many such
     * bytes, a second pass decodes every member.
     */
    void scan(PageCache target, UnchangedMembers unchanged) throws IOException {
        if (!tryScan(target, unchanged, true)) {
            tokens.truncate(0);
            blockRecords.truncate(0);
            compressedBytes = 0;
            unchanged.clearUnchanged();
            tryScan(target, unchanged, false);
        }
    }

    long blockCount() {
        return blockRecords.sizeBytes() / RECORD_BYTES;
    }

    long compressedBytes() {
        return compressedBytes;
    }

    Tokeniser.Block get(long index) throws IOException {
        blockRecords.read(index * RECORD_BYTES, recordBuffer, 0, RECORD_BYTES);
        ByteBuffer fields = ByteBuffer.wrap(recordBuffer);
        return new Tokeniser.Block(
                fields.getLong(), fields.getLong(), fields.getInt(), fields.getLong(), fields.getLong());
    }

    /** Makes one pass. Returns false if, after a skipped run, too many bytes lie outside all members and runs. */
    private boolean tryScan(PageCache target, UnchangedMembers unchanged, boolean skipRuns) throws IOException {
        GzipScanner scanner = new GzipScanner(target, tokens);
        UnchangedMembers.Run run = new UnchangedMembers.Run(0, 0, 0);
        long unexplainedBytesLeft = Math.min(UNEXPLAINED_BYTES_MAX, target.sizeBytes() / 64);
        long explainedEnd = 0;
        boolean skipped = false;
        for (long from = 0; ; ) {
            long at = scanner.findMember(from);
            if (skipped) {
                unexplainedBytesLeft -= Math.max(0, (at < 0 ? target.sizeBytes() : at) - explainedEnd);
            }
            if (at < 0 || unexplainedBytesLeft < 0) {
                return unexplainedBytesLeft >= 0;
            }
            if (run.targetEnd() - at <= RUN_TAIL_BYTES) {
                run = unchanged.runAt(at);
            }
            if (skipRuns && run.targetEnd() - at > RUN_TAIL_BYTES) {
                skipped = true;
                from = run.targetEnd() - RUN_TAIL_BYTES;
            } else {
                from = addMember(scanner, at, run.targetEnd());
            }
            if (from <= run.targetEnd()) {
                unchanged.markUnchanged(run, from);
            }
            explainedEnd = Math.max(explainedEnd, Math.max(from, run.targetEnd()));
        }
    }

    /**
     * Decodes the member that starts at {@code at}, and stores its blocks unless it is unchanged or shorter than {@link
     * GzipScanner#MEMBER_BYTES_MIN}. Returns the position at which the search for members continues.
     */
    private long addMember(GzipScanner scanner, long at, long unchangedEnd) throws IOException {
        long recordsStart = blockRecords.sizeBytes();
        scanner.openMember(at);
        for (Tokeniser.Block block = scanner.nextBlock(); block != null; block = scanner.nextBlock()) {
            ByteBuffer.wrap(recordBuffer)
                    .putLong(block.startBit())
                    .putLong(block.endBit())
                    .putInt(block.headerBits())
                    .putLong(block.tokenStart())
                    .putLong(block.tokenEnd());
            blockRecords.write(blockRecords.sizeBytes(), recordBuffer, RECORD_BYTES);
        }
        boolean tiny = scanner.end() - at < GzipScanner.MEMBER_BYTES_MIN;
        if (tiny || scanner.end() <= unchangedEnd) {
            scanner.discardTokens();
            blockRecords.truncate(recordsStart);
        } else {
            scanner.keepTokens();
            compressedBytes += scanner.end() - at;
        }
        return tiny ? at + 1 : scanner.end();
    }

    @Override
    public void close() throws IOException {
        try {
            tokens.close();
        } finally {
            blockRecords.close();
        }
    }
}
