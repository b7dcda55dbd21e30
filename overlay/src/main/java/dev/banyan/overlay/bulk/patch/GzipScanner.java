package dev.banyan.overlay.bulk.patch;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Finds gzip members (RFC 1952) at any offset and tokenises their blocks. A member ends before the first block that cannot
 * be reproduced; gzip headers and trailers remain raw bytes. Once false starts have used up a budget that is
 * proportional to the input, no more members are found.
 */
final class GzipScanner {
    /** A member that is shorter gains nothing from tokens. */
    static final int MEMBER_BYTES_MIN = 256;

    private static final int FIXED_HEADER_BYTES = 10;
    private static final int TEXT_BYTES_MAX = 1 << 16;

    // Work is measured in bytes of input that take about as long to tokenise.
    private static final int ATTEMPT_WORK = 1024;
    private static final int BLOCK_WORK = 128;

    private final byte[] buffer = new byte[1 << 12];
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

    GzipScanner(PageCache input, ScratchFile tokens) {
        this.input = input;
        this.tokens = tokens;
        sizeBytes = input.sizeBytes();
        tokeniser = new Tokeniser(input, tokens);
        workLeft = 4 * sizeBytes + (1 << 20);
        blocksLeft = PatchFormat.blockCountMax(sizeBytes);
    }

    /** Returns the first position from {@code from} on that looks like the start of a member, or -1. */
    long find(long from) throws IOException {
        workLeft -= ATTEMPT_WORK;
        for (long start = from; workLeft > 0 && start + MEMBER_BYTES_MIN <= sizeBytes; ) {
            int count = (int) Math.min(buffer.length - 3, sizeBytes - MEMBER_BYTES_MIN + 1 - start);
            input.read(start, buffer, 0, count + 3);
            for (int at = Words.indexOf(buffer, 0, count, 0x1F);
                    at < count;
                    at = Words.indexOf(buffer, at + 1, count, 0x1F)) {
                if (buffer[at + 1] == (byte) 0x8B && buffer[at + 2] == 8 && (buffer[at + 3] & 0xE0) == 0) {
                    return start + at;
                }
            }
            start += count;
        }
        return -1;
    }

    /** Starts the member at a position that {@link #find} returned. */
    void open(long position) throws IOException {
        int flags = input.get(position + 3);
        long at = position + FIXED_HEADER_BYTES;
        if ((flags & 4) != 0) {
            at += 2 + (input.get(at) & 255) + ((input.get(at + 1) & 255) << 8);
        }
        at = (flags & 8) != 0 ? skipText(at) : at;
        at = (flags & 16) != 0 ? skipText(at) : at;
        at += flags & 2;
        workLeft -= at - position;
        memberTokenStart = tokens.sizeBytes();
        tokenEnd = memberTokenStart;
        endBit = 8 * position;
        memberBlockCount = 0;
        ended = false;
        tokeniser.seek(8 * at, tokenEnd);
    }

    /** Tokenises the member's next block, or returns null at its end. */
    Tokeniser.@Nullable Block nextBlock() throws IOException {
        if (ended || blocksLeft == 0) {
            return null;
        }
        long startBit = tokeniser.bitPosition();
        try {
            Tokeniser.Block block = tokeniser.next();
            ended = tokeniser.wasLast();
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

    /** Writes the tokens of the member's blocks so far. */
    void keep() throws IOException {
        tokeniser.flush();
        tokens.truncate(tokenEnd);
    }

    /** Ends the member and discards its tokens. */
    void discard() {
        tokens.truncate(memberTokenStart);
        blocksLeft += memberBlockCount;
    }

    private long skipText(long from) throws IOException {
        long limit = Math.min(sizeBytes, from + TEXT_BYTES_MAX);
        long at = from;
        while (at < limit && input.get(at) != 0) {
            at++;
        }
        return at + 1;
    }
}
