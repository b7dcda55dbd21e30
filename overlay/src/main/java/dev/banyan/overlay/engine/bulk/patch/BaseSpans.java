package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Tokenises the deflate blocks of a patch's base (the old version): decodes their Huffman codes into literals and matches, from which
 * the patch can copy. The tokens are divided into <em>spans</em> of consecutive blocks. A patch <em>declares</em> a span, that is,
 * states its position, when a copy first reads from it. The decoder tokenises only the declared spans.
 */
final class BaseSpans {
    private record Span(long startBit, long endBit, long tokenStart, long tokenEnd, long blockCount) {}

    private static final int SPANS_MAX = 1 << 16;
    private static final int SPAN_BYTES_MIN = 1 << 16;

    /**
     * The number of compressed bytes that are tokenised as a sample when the target contains a gzip member of the base
     * unchanged. The sample shows whether that member resembles the target's changed members, and so is worth
     * tokenising in full.
     */
    static final int SAMPLE_BYTES = 1 << 19;

    private static final double SAMPLE_SHARE_MIN = 0.1;

    private final List<Span> spans = new ArrayList<>();
    private final BitSet declared = new BitSet();
    private final PageCache base;
    private final ScratchFile tokens;
    private final UnchangedBlocks unchangedBlocks;
    private final long spanBits;
    private Span lastDeclared = new Span(0, 0, 0, 0, 0);

    BaseSpans(PageCache base, ScratchFile tokens, UnchangedBlocks unchangedBlocks) {
        this.base = base;
        this.tokens = tokens;
        this.unchangedBlocks = unchangedBlocks;
        spanBits = 8 * Math.max(SPAN_BYTES_MIN, base.sizeBytes() / (SPANS_MAX / 2));
    }

    /**
     * Tokenises the base's gzip members, except for those shorter than {@link GzipScanner#MEMBER_BYTES_MIN}. A member
     * of at least {@link #SAMPLE_BYTES} bytes that the target contains unchanged is sampled first. The member is omitted if less
     * than the fraction {@link #SAMPLE_SHARE_MIN} of the sample occurs in the target's changed members. Returns whether
     * any member was omitted for that reason.
     */
    boolean tokeniseMembers(UnchangedMembers unchanged, CopyFinder changedTokenFinder) throws IOException {
        spans.clear();
        tokens.truncate(0);
        GzipScanner scanner = new GzipScanner(base, tokens);
        boolean omitted = false;
        for (long at = scanner.findMember(0); at >= 0 && spans.size() < SPANS_MAX; ) {
            int firstSpan = spans.size();
            long tokenStart = tokens.sizeBytes();
            scanner.openMember(at);
            tokeniseBlocksUpTo(scanner, at + SAMPLE_BYTES);
            boolean useful = scanner.end() - at >= GzipScanner.MEMBER_BYTES_MIN;
            if (scanner.end() - at >= SAMPLE_BYTES && unchanged.isUnchanged(at)) {
                scanner.keepTokens();
                useful = changedTokenFinder.estimateCopyableShare(tokens, tokenStart, tokens.sizeBytes())
                        >= SAMPLE_SHARE_MIN;
                omitted |= !useful;
            }
            if (useful) {
                tokeniseBlocksUpTo(scanner, Long.MAX_VALUE);
                scanner.keepTokens();
            } else {
                scanner.discardTokens();
                spans.subList(firstSpan, spans.size()).clear();
            }
            at = scanner.findMember(useful ? scanner.end() : at + 1);
        }
        return omitted;
    }

    boolean isDeclared(long tokenPosition, int length) {
        int next = declared.nextClearBit(spanIndexAt(tokenPosition));
        return next >= spans.size() || spans.get(next).tokenStart() >= tokenPosition + length;
    }

    /** Declares in the patch those spans that overlap a range of tokens and have not been declared yet. */
    void declare(long tokenPosition, int length, ColumnWriter patch) throws IOException {
        int last = spanIndexAt(tokenPosition + length - 1);
        for (int i = declared.nextClearBit(spanIndexAt(tokenPosition)); i <= last; i = declared.nextClearBit(i)) {
            Span span = spans.get(i);
            patch.writeNumber(PatchFormat.SPANS, span.blockCount());
            patch.writeNumber(PatchFormat.SPANS, PatchFormat.zigzag(span.startBit() - lastDeclared.endBit()));
            patch.writeNumber(PatchFormat.SPANS, PatchFormat.zigzag(span.tokenStart() - lastDeclared.tokenEnd()));
            lastDeclared = span;
            declared.set(i);
        }
        patch.writeNumber(PatchFormat.SPANS, 0);
    }

    private void tokeniseBlocksUpTo(GzipScanner scanner, long end) throws IOException {
        while (scanner.end() < end && spans.size() < SPANS_MAX) {
            Tokeniser.Block block = scanner.nextBlock();
            if (block == null) {
                return;
            }
            unchangedBlocks.addBaseBlock(block);
            Span last = spans.isEmpty() ? null : spans.getLast();
            if (last != null && last.endBit() == block.startBit() && last.endBit() - last.startBit() < spanBits) {
                spans.set(
                        spans.size() - 1,
                        new Span(
                                last.startBit(),
                                block.endBit(),
                                last.tokenStart(),
                                block.tokenEnd(),
                                last.blockCount() + 1));
            } else {
                spans.add(new Span(block.startBit(), block.endBit(), block.tokenStart(), block.tokenEnd(), 1));
            }
        }
    }

    private int spanIndexAt(long tokenPosition) {
        int low = 0;
        int high = spans.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (spans.get(middle).tokenEnd() <= tokenPosition) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
