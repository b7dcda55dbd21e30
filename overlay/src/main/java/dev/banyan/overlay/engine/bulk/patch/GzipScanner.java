package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Finds gzip members (RFC 1952) and large zip entries, both called <em>members</em> here, at any offset of a file, and passes their
 * deflate blocks to a {@link Tokeniser}. Tokens are a block's decoded symbols. A member ends before the first block
 * that cannot be re-encoded exactly from its tokens; gzip headers and trailers remain raw bytes. The scanner has a work
 * budget that is proportional to the input. If bytes that only look like headers exhaust the budget, no more members
 * are found.
 */
final class GzipScanner {
    /** Shorter members gain nothing from tokenisation. */
    static final int MEMBER_BYTES_MIN = 256;

    /** Shorter zip entries are not tokenised, because jars have thousands of them. */
    static final int ZIP_ENTRY_BYTES_MIN = 1 << 16;

    private static final int ZIP_HEADER_BYTES = 30;
    private static final int ZIP_DEFLATED = 8;
    private static final int ZIP_DATA_DESCRIPTOR_FLAG = 8;
    private static final int GZIP_FIXED_HEADER_BYTES = 10;
    private static final int HEADER_STRING_BYTES_MAX = 1 << 16;

    // Costs against the work budget. One unit is about the time needed to tokenise one byte of input.
    private static final int ATTEMPT_WORK = 1024;
    private static final int BLOCK_WORK = 128;

    private final byte[] buffer = new byte[1 << 12];
    private final byte[] lookahead = new byte[1 << 10];
    private final PageCache input;
    private final long sizeBytes;
    private final ScratchFile tokens;
    private final Tokeniser tokeniser;
    private long workLeft;
    private long blocksLeft;
    private long memberBlockCount;
    private long memberTokenStart;
    private long tokenEnd;
    private long endBit;
    private boolean ended;

    /**
     * The position of the zip entry's data if {@link #findMember} last stopped at a zip entry. {@link #openMember} uses this position to
     * distinguish zip entries from gzip members.
     */
    private long zipDataPosition = -1;

    GzipScanner(PageCache input, ScratchFile tokens) {
        this.input = input;
        this.tokens = tokens;
        sizeBytes = input.sizeBytes();
        tokeniser = new Tokeniser(input, tokens);
        workLeft = 4 * sizeBytes + (1 << 20);
        blocksLeft = PatchFormat.blockCountMax(sizeBytes);
    }

    /**
     * Returns the first position from {@code from} on that looks like the start of a member, or -1. For a zip entry,
     * that is the position after its header. The header is skipped because it contains a timestamp, which would make an
     * unchanged entry look different in each build of the archive.
     */
    long findMember(long from) throws IOException {
        workLeft -= ATTEMPT_WORK;
        for (long start = from; workLeft > 0 && start + MEMBER_BYTES_MIN <= sizeBytes; ) {
            int count = (int) Math.min(buffer.length - 3, sizeBytes - MEMBER_BYTES_MIN + 1 - start);
            input.read(start, buffer, 0, count + 3);
            int gzipIndex = Words.indexOf(buffer, 0, count, 0x1F);
            while (gzipIndex < count
                    && !(buffer[gzipIndex + 1] == (byte) 0x8B
                            && buffer[gzipIndex + 2] == 8
                            && (buffer[gzipIndex + 3] & 0xE0) == 0)) {
                gzipIndex = Words.indexOf(buffer, gzipIndex + 1, count, 0x1F);
            }
            for (int at = findZipRecord(buffer, 0, gzipIndex, 3);
                    at < gzipIndex;
                    at = findZipRecord(buffer, at + 1, gzipIndex, 3)) {
                zipDataPosition = largeEntryDataPosition(start + at);
                if (zipDataPosition >= 0) {
                    return zipDataPosition;
                }
            }
            if (gzipIndex < count) {
                return start + gzipIndex;
            }
            start += count;
        }
        return -1;
    }

    /**
     * Returns the index of the first signature {@code 'P', 'K', kind, kind + 1}, or {@code end} if there is none. The
     * array must extend three bytes beyond {@code end}.
     */
    private static int findZipRecord(byte[] bytes, int from, int end, int kind) {
        int at = Words.indexOf(bytes, from, end, 'P');
        while (at < end && !(bytes[at + 1] == 'K' && bytes[at + 2] == kind && bytes[at + 3] == kind + 1)) {
            at = Words.indexOf(bytes, at + 1, end, 'P');
        }
        return at;
    }

    /** Returns the start of the data if a local header belongs to a large, deflated entry; otherwise -1. */
    private long largeEntryDataPosition(long header) throws IOException {
        long data = header + ZIP_HEADER_BYTES + shortAt(header + 26) + shortAt(header + 28);
        if (shortAt(header + 8) != ZIP_DEFLATED || data + ZIP_ENTRY_BYTES_MIN > sizeBytes) {
            return -1;
        }
        if ((shortAt(header + 6) & ZIP_DATA_DESCRIPTOR_FLAG) == 0) {
            // The upper 16 bits of the compressed size are nonzero if it is at least ZIP_ENTRY_BYTES_MIN (64 KiB).
            return shortAt(header + 20) > 0 ? data : -1;
        }
        // The header omits the size. The entry is small if a data descriptor (PK 7 8) follows within the minimum size.
        for (int done = 0; done + lookahead.length <= ZIP_ENTRY_BYTES_MIN; done += lookahead.length - 3) {
            workLeft -= lookahead.length / 16;
            input.read(data + done, lookahead, 0, lookahead.length);
            if (findZipRecord(lookahead, 0, lookahead.length - 3, 7) < lookahead.length - 3) {
                return -1;
            }
        }
        return data;
    }

    private int shortAt(long position) throws IOException {
        return (input.get(position) & 255) | ((input.get(position + 1) & 255) << 8);
    }

    /** Starts the member at the position that {@link #findMember} has just returned. */
    void openMember(long position) throws IOException {
        boolean isZip = position == zipDataPosition;
        int flags = isZip ? 0 : input.get(position + 3);
        long at = position + (isZip ? 0 : GZIP_FIXED_HEADER_BYTES);
        // Skip the optional fields: FEXTRA (4), FNAME (8), FCOMMENT (16) and FHCRC (2).
        if ((flags & 4) != 0) {
            at += 2 + (input.get(at) & 255) + ((input.get(at + 1) & 255) << 8);
        }
        at = (flags & 8) != 0 ? skipZeroTerminated(at) : at;
        at = (flags & 16) != 0 ? skipZeroTerminated(at) : at;
        at += flags & 2;
        workLeft -= at - position;
        memberTokenStart = tokens.sizeBytes();
        tokenEnd = memberTokenStart;
        endBit = 8 * position;
        memberBlockCount = 0;
        ended = false;
        tokeniser.seek(8 * at, tokenEnd);
    }

    /** Tokenises the member's next block; null at the member's end, or if the limit on blocks is reached. */
    Tokeniser.@Nullable Block nextBlock() throws IOException {
        if (ended || blocksLeft == 0) {
            return null;
        }
        long startBit = tokeniser.bitPosition();
        try {
            Tokeniser.Block block = tokeniser.nextBlock();
            ended = tokeniser.wasFinalBlockOfStream();
            endBit = block.endBit();
            tokenEnd = block.tokenEnd();
            memberBlockCount++;
            blocksLeft--;
            return block;
        } catch (DeflateException notReproducible) {
            ended = true;
            return null;
        } finally {
            workLeft -= BLOCK_WORK + (tokeniser.bitPosition() - startBit) / 8;
        }
    }

    /** Returns the position after the byte in which the member's latest block ends. */
    long end() {
        return (endBit + 7) >>> 3;
    }

    /**
     * Writes the tokens of the blocks that {@link #nextBlock} has returned for this member to the token file. Tokens of
     * a block that could not be reproduced are discarded.
     */
    void keepTokens() throws IOException {
        tokeniser.flush();
        tokens.truncate(tokenEnd);
    }

    /** Discards the member's tokens, so that its blocks no longer count against the limit on blocks. */
    void discardTokens() {
        tokens.truncate(memberTokenStart);
        blocksLeft += memberBlockCount;
    }

    private long skipZeroTerminated(long from) throws IOException {
        long limit = Math.min(sizeBytes, from + HEADER_STRING_BYTES_MAX);
        long at = from;
        while (at < limit && input.get(at) != 0) {
            at++;
        }
        return at + 1;
    }
}
