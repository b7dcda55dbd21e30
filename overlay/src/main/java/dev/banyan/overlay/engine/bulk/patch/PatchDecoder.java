package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Restores a new version (the target) from the old version (the base) and a patch that {@link PatchEncoder} has written. */
public final class PatchDecoder {
    private static final int CACHE_BYTES_MAX = 4 << 20;
    private static final int TOKEN_CACHE_BYTES_MAX = 1 << 20;

    /** The maximum number of bytes by which a token can extend past the end of a {@linkplain PatchFormat#WINDOW_BYTES window}. */
    private static final int TOKEN_TAIL_BYTES = 3;

    /**
     * Content from which the patch copies ranges: the base's bytes or its tokens. Both copied and inserted bytes
     * advance {@code position}. The patch gives the start of each copy relative to that position.
     */
    private static final class Source {
        final PageCache content;
        long position;

        Source(PageCache content) {
            this.content = content;
        }
    }

    private final byte[] window = new byte[PatchFormat.WINDOW_BYTES + 2 * TOKEN_TAIL_BYTES];
    private final ColumnReader patch;
    private final TargetWriter target;
    private final Source raw;
    private final Source tokens;
    private final BitReader baseBits;
    private final Tokeniser tokeniser;
    private final long baseBytes;
    private long tokenisedBits;
    private long tokenisedBlockCount;

    private PatchDecoder(PageCache base, ColumnReader patch, TargetWriter target, ScratchFile tokenFile) {
        this.patch = patch;
        this.target = target;
        baseBytes = base.sizeBytes();
        raw = new Source(base);
        tokens = new Source(new PageCache(tokenFile, Math.min(baseBytes, TOKEN_CACHE_BYTES_MAX), null));
        baseBits = new BitReader(base, 4096);
        tokeniser = new Tokeniser(base, tokenFile);
    }

    /**
     * Writes exactly {@code targetBytes} bytes to {@code target}, sequentially, and reads {@code patch} to its end.
     * Neither stream is flushed or closed. The caller must verify the result, because a modified base or patch can
     * yield wrong content of the correct length.
     *
     * <p>Uses at most 10 MB of heap, and temporary files of at most five times the size of the base plus 1 MiB.
     *
     * @throws PatchException if the patch is malformed or does not fit the base; at most {@code targetBytes} bytes have
     *     been written
     * @throws IOException if an input, output or temporary file throws it; the exception is passed on unchanged
     */
    public static void decode(
            PatchInput base, InputStream patch, long targetBytes, OutputStream target, ScratchSpace scratch)
            throws IOException {
        try (ColumnReader columns = new ColumnReader(patch);
                ScratchFile spill = new ScratchFile(scratch);
                ScratchFile tokenFile = new ScratchFile(scratch)) {
            columns.checkHeader(base.sizeBytes(), targetBytes);
            PageCache cached = new PageCache(base, Math.min(base.sizeBytes(), CACHE_BYTES_MAX), spill);
            new PatchDecoder(cached, columns, new TargetWriter(target, targetBytes), tokenFile)
                    .restore(PatchFormat.blockCountMax(targetBytes));
        }
    }

    private void restore(long blockCountMax) throws IOException {
        long blockCount = 0;
        while (true) {
            int kind = (int) patch.readNumber(PatchFormat.PIECES, PatchFormat.END, PatchFormat.PADDING);
            if (kind == PatchFormat.BLOCK || kind == PatchFormat.BASE_BITS) {
                ColumnReader.requireInRange(++blockCount, 0, blockCountMax);
            }
            switch (kind) {
                case PatchFormat.RAW -> restoreRaw();
                case PatchFormat.BLOCK -> restoreBlock();
                case PatchFormat.BASE_BITS -> copyBaseBits();
                case PatchFormat.PADDING -> target.pad(patch.readNumber(PatchFormat.PIECES));
                default -> {
                    patch.checkEnd();
                    target.finish();
                    return;
                }
            }
        }
    }

    private void restoreRaw() throws IOException {
        for (long left = patch.readNumber(PatchFormat.PIECES, 1, Long.MAX_VALUE); left > 0; ) {
            int count = (int) Math.min(left, PatchFormat.WINDOW_BYTES);
            fillWindow(raw, 0, count);
            target.writeBytes(window, 0, count);
            left -= count;
        }
    }

    private void restoreBlock() throws IOException {
        int headerBits = (int) patch.readNumber(PatchFormat.PIECES, 3, 8L * PatchFormat.BLOCK_HEADER_BYTES_MAX);
        byte[] header = new byte[(headerBits + 7) / 8];
        patch.readBytes(PatchFormat.BLOCK_HEADERS, header, 0, header.length);
        target.startBlock(header, headerBits);
        int carried = 0;
        for (long left = patch.readNumber(PatchFormat.PIECES); left > 0; ) {
            int count = (int) Math.min(left, PatchFormat.WINDOW_BYTES);
            int end = carried + count;
            fillWindow(tokens, carried, end);
            left -= count;
            int used = target.writeTokens(window, left > 0 ? end - TOKEN_TAIL_BYTES : end);
            if (used > end) {
                throw new DeflateException("incomplete token");
            }
            carried = end - used;
            System.arraycopy(window, used, window, 0, carried);
        }
        target.endBlock();
    }

    private void copyBaseBits() throws IOException {
        long start = readPosition(PatchFormat.PIECES, baseBits.position(), 8 * baseBytes);
        baseBits.seek(start);
        target.copyBits(baseBits, patch.readNumber(PatchFormat.PIECES, 1, 8 * baseBytes - start));
    }

    private void fillWindow(Source source, int from, int end) throws IOException {
        for (int at = from; at < end; ) {
            int inserted = (int) patch.readNumber(PatchFormat.INSERTS, 0, end - at);
            patch.readBytes(PatchFormat.LITERALS, window, at, inserted);
            source.position += inserted;
            at += inserted;
            if (at < end) {
                at += copy(source, at, end - at);
            }
        }
    }

    /** Executes one copy instruction into the window and returns its length. A stated 0 means {@code room} bytes. */
    private int copy(Source source, int at, int room) throws IOException {
        long statedLength = patch.readNumber(PatchFormat.COPIES);
        int length = (int)
                ColumnReader.requireInRange(statedLength == 0 ? room : statedLength, PatchFormat.COPY_BYTES_MIN, room);
        long move = patch.readNumber(PatchFormat.MOVES);
        // Bit 0 announces spans to tokenise; the other bits are the zigzag-encoded offset from source.position.
        if ((move & 1) != 0) {
            tokeniseSpans();
        }
        long position = source.position + PatchFormat.unzigzag(move >>> 1);
        ColumnReader.requireInRange(position, 0, source.content.sizeBytes() - length);
        source.content.read(position, window, at, length);
        source.position = position + length;
        return length;
    }

    /** Tokenises the spans of the base's deflate blocks that the patch declares, so that later copies can read them. */
    private void tokeniseSpans() throws IOException {
        while (true) {
            long count =
                    patch.readNumber(PatchFormat.SPANS, 0, PatchFormat.blockCountMax(baseBytes) - tokenisedBlockCount);
            if (count == 0) {
                return;
            }
            tokenisedBlockCount += count;
            long startBit = readPosition(PatchFormat.SPANS, tokeniser.bitPosition(), 8 * baseBytes);
            long start =
                    readPosition(PatchFormat.SPANS, tokeniser.tokenPosition(), PatchFormat.tokenBytesMax(baseBytes));
            tokeniser.seek(startBit, start);
            for (long i = 0; i < count; i++) {
                tokenisedBits += tokeniser.nextBlock().bitCount();
            }
            if (tokenisedBits > 8 * baseBytes) {
                throw new PatchException("the patch tokenises more than the whole base");
            }
            tokeniser.flush();
            tokens.content.invalidate(start, tokeniser.tokenPosition());
        }
    }

    private long readPosition(int column, long previous, long max) throws IOException {
        return ColumnReader.requireInRange(previous + PatchFormat.unzigzag(patch.readNumber(column)), 0, max);
    }
}
