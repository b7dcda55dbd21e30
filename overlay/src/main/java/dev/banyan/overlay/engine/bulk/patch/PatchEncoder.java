package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.io.OutputStream;

/** Computes the patch from which {@link PatchDecoder} restores a new version (the target) from the old version (the base). */
public final class PatchEncoder {
    private static final int BASE_CACHE_BYTES_MAX = 4 << 20;
    private static final int TARGET_CACHE_BYTES_MAX = 1 << 20;

    // The sizes of the hash indexes. At most two indexes exist at a time, with four bytes per slot.
    private static final int TOKEN_INDEX_SLOTS = HashIndex.SLOTS_MAX;
    private static final int OTHER_INDEX_SLOTS = HashIndex.SLOTS_MAX / 2;

    /** The base and the target count as unrelated if less than this fraction of the target is found in the base. */
    private static final double RELATED_SHARE_MIN = 0.1;

    /**
     * {@link BaseSpans#tokeniseMembers} first omits the base's unchanged gzip members whose samples share few tokens
     * with the target's changed members. If less than this fraction of the target's tokens is then found in the base,
     * the omitted members are tokenised too, unless the target's tokenised blocks total fewer than
     * {@link BaseSpans#SAMPLE_BYTES} compressed bytes.
     */
    private static final double SUFFICIENT_TOKEN_SHARE = 0.5;

    private final byte[] window = new byte[PatchFormat.WINDOW_BYTES];
    private final PageCache base;
    private final PageCache target;
    private final BitReader targetBits;
    private final TargetBlocks blocks;
    private final ScratchFile baseTokens;
    private final UnchangedBlocks unchangedBlocks;
    private final BaseSpans spans;
    private final ColumnWriter patch;
    private final CopyFinder rawFinder;
    private CopyFinder tokenFinder;
    private long lastCopiedBlockEndBit;

    private PatchEncoder(
            PageCache base, PageCache target, TargetBlocks blocks, ScratchFile baseTokens, ColumnWriter patch) {
        this.base = base;
        this.target = target;
        this.blocks = blocks;
        this.baseTokens = baseTokens;
        this.patch = patch;
        targetBits = new BitReader(target, PatchFormat.BLOCK_HEADER_BYTES_MAX);
        unchangedBlocks = new UnchangedBlocks(base, target);
        spans = new BaseSpans(base, baseTokens, unchangedBlocks);
        rawFinder = new CopyFinder(base, OTHER_INDEX_SLOTS);
        tokenFinder = newCopyFinder(baseTokens, TOKEN_INDEX_SLOTS);
    }

    /**
     * Writes a patch of at most {@code bytesMax} to {@code patch}, which is neither flushed nor closed.
     *
     * <p>Uses at most 64 MB of heap. Its temporary files take at most 5.3 times the combined size of the base and the
     * target, plus 3 MiB.
     *
     * @return false if the patch exceeds {@code bytesMax}, or if samples show that the contents are unrelated and more
     *     than {@code bytesMax} of the target is new; the caller must then discard what has been written
     * @throws IOException if an input, output or temporary file throws it; the exception is passed on unchanged
     */
    public static boolean encode(
            PatchInput base, PatchInput target, OutputStream patch, long bytesMax, ScratchSpace scratch)
            throws IOException {
        try (ScratchFile baseSpill = new ScratchFile(scratch);
                ScratchFile targetSpill = new ScratchFile(scratch);
                ScratchFile baseTokens = new ScratchFile(scratch);
                TargetBlocks blocks = new TargetBlocks(scratch);
                ColumnWriter columns = new ColumnWriter(patch, bytesMax)) {
            PatchEncoder encoder = new PatchEncoder(
                    new PageCache(base, Math.min(base.sizeBytes(), BASE_CACHE_BYTES_MAX), baseSpill),
                    new PageCache(target, Math.min(target.sizeBytes(), TARGET_CACHE_BYTES_MAX), targetSpill),
                    blocks,
                    baseTokens,
                    columns);
            double tokenShare = encoder.tokenise();
            return encoder.isPromising(tokenShare, bytesMax) && encoder.writePieces();
        }
    }

    private static CopyFinder newCopyFinder(ScratchFile tokens, int indexSlots) {
        return new CopyFinder(
                new PageCache(tokens, Math.min(tokens.sizeBytes(), BASE_CACHE_BYTES_MAX), null), indexSlots);
    }

    /**
     * Tokenises the target's changed gzip members and the base's members, and estimates the fraction of the target's
     * tokens that also occur in the base.
     */
    private double tokenise() throws IOException {
        UnchangedMembers unchanged = new UnchangedMembers(base, target);
        if (unchanged.scanBase(new GzipScanner(base, baseTokens))) {
            blocks.scan(target, unchanged);
        }
        if (blocks.blockCount() == 0) {
            return 0;
        }
        while (true) {
            boolean omitted = spans.tokeniseMembers(unchanged, newCopyFinder(blocks.tokens, OTHER_INDEX_SLOTS));
            tokenFinder = newCopyFinder(baseTokens, TOKEN_INDEX_SLOTS);
            double share = tokenFinder.estimateCopyableShare(blocks.tokens, 0, blocks.tokens.sizeBytes());
            if (!omitted || share >= SUFFICIENT_TOKEN_SHARE || blocks.compressedBytes() < BaseSpans.SAMPLE_BYTES) {
                return share;
            }
            unchanged.clearUnchanged();
        }
    }

    /** Whether samples show that the base and the target are related, or that the new content fits into {@code bytesMax}. */
    private boolean isPromising(double tokenShare, long bytesMax) throws IOException {
        long size = target.sizeBytes();
        double neededBytes = Math.min(RELATED_SHARE_MIN * size, (double) size - bytesMax);
        double foundBytes = tokenShare * blocks.compressedBytes();
        return foundBytes >= neededBytes
                || foundBytes + rawFinder.estimateCopyableShare(target, 0, size) * size >= neededBytes;
    }

    private boolean writePieces() throws IOException {
        patch.writeHeader(base.sizeBytes(), target.sizeBytes());
        long bit = 0;
        for (long i = 0; i < blocks.blockCount() && !patch.isOverLimit(); i++) {
            Tokeniser.Block block = blocks.get(i);
            writeGap(bit, block.startBit());
            writeBlock(block);
            bit = block.endBit();
        }
        writeGap(bit, 8 * target.sizeBytes());
        patch.writeNumber(PatchFormat.PIECES, PatchFormat.END);
        patch.endFrame();
        return !patch.isOverLimit();
    }

    /**
     * Writes the part of the target before, between or after its tokenised deflate blocks. This gap is patched as raw
     * bytes, not as tokens. A gap that is not empty ends at a byte boundary.
     */
    private void writeGap(long fromBit, long toBit) throws IOException {
        if (fromBit < toBit && (fromBit & 7) != 0) {
            patch.writeNumber(PatchFormat.PIECES, PatchFormat.PADDING);
            patch.writeNumber(PatchFormat.PIECES, (target.get(fromBit >>> 3) & 255L) >>> (fromBit & 7));
        }
        long from = (fromBit + 7) >>> 3;
        if (from < toBit >>> 3) {
            patch.writeNumber(PatchFormat.PIECES, PatchFormat.RAW);
            writeContent(false, from, toBit >>> 3);
        }
    }

    private void writeBlock(Tokeniser.Block block) throws IOException {
        long baseBit = unchangedBlocks.findInBase(block);
        if (baseBit >= 0) {
            patch.writeNumber(PatchFormat.PIECES, PatchFormat.BASE_BITS);
            patch.writeNumber(PatchFormat.PIECES, PatchFormat.zigzag(baseBit - lastCopiedBlockEndBit));
            patch.writeNumber(PatchFormat.PIECES, block.bitCount());
            lastCopiedBlockEndBit = baseBit + block.bitCount();
            return;
        }
        targetBits.seek(block.startBit());
        int count = 0;
        for (int left = block.headerBits(); left > 0; left -= 8) {
            window[count++] = (byte) targetBits.take(Math.min(left, 8));
        }
        patch.writeNumber(PatchFormat.PIECES, PatchFormat.BLOCK);
        patch.writeNumber(PatchFormat.PIECES, block.headerBits());
        patch.writeBytes(PatchFormat.BLOCK_HEADERS, window, 0, count);
        writeContent(true, block.tokenStart(), block.tokenEnd());
    }

    /** Encodes a range of the target's tokens or raw bytes as insertions and copies from the base. */
    private void writeContent(boolean isTokenised, long from, long to) throws IOException {
        PatchInput content = isTokenised ? blocks.tokens : target;
        CopyFinder finder = isTokenised ? tokenFinder : rawFinder;
        patch.writeNumber(PatchFormat.PIECES, to - from);
        for (long start = from; start < to && !patch.isOverLimit(); start += window.length) {
            int end = (int) Math.min(window.length, to - start);
            content.read(start, window, 0, end);
            int encodedBytes = finder.find(window, end, (insertFrom, at, length, position, move) -> {
                boolean declaresBaseSpan = isTokenised && !spans.isDeclared(position, length);
                writeInsertion(insertFrom, at);
                patch.writeNumber(PatchFormat.COPIES, at + length == end ? 0 : length);
                patch.writeNumber(PatchFormat.MOVES, (PatchFormat.zigzag(move) << 1) | (declaresBaseSpan ? 1 : 0));
                if (declaresBaseSpan) {
                    spans.declare(position, length, patch);
                }
            });
            if (encodedBytes < end) {
                writeInsertion(encodedBytes, end);
            }
        }
    }

    private void writeInsertion(int from, int to) throws IOException {
        patch.writeNumber(PatchFormat.INSERTS, to - from);
        patch.writeBytes(PatchFormat.LITERALS, window, from, to - from);
    }
}
