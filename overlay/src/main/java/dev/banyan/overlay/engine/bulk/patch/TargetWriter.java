package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes the target of a patch from plain bytes, copied bits and deflate tokens. Tokens are encoded with the Huffman codes of their
 * block. Never writes more than the target's declared length.
 */
final class TargetWriter {
    private static final int BUFFER_BYTES = 1 << 17;

    /**
     * The bytes of tokens that are encoded in one step. Small, because with many short calls, the JIT compiles the hot
     * loop early, and without on-stack replacement.
     */
    private static final int STEP_BYTES = 512;

    /** The space beyond {@link #BUFFER_BYTES} holds the output of one step: less than two bytes per byte of tokens. */
    private final byte[] buffer = new byte[BUFFER_BYTES + 2 * STEP_BYTES + 32];

    private final BlockHeader header = new BlockHeader();

    /**
     * The Huffman code of each literal, as {@code code << 8 | length}. The byte {@link PatchFormat#ESCAPE} is marked as
     * absent, because it starts a longer token and must not be encoded as a plain literal.
     */
    private final int[] plainLiterals = new int[256];

    private final OutputStream out;
    private long remainingBytes;
    private int bufferedBytes;
    private long pendingWord;
    private int pendingBitCount;

    TargetWriter(OutputStream out, long targetBytes) {
        this.out = out;
        remainingBytes = targetBytes;
    }

    void writeBytes(byte[] bytes, int from, int length) throws IOException {
        checkAligned();
        for (int done = 0; done < length; ) {
            flushIfFull();
            int count = Math.min(length - done, BUFFER_BYTES - bufferedBytes);
            System.arraycopy(bytes, from + done, buffer, bufferedBytes, count);
            bufferedBytes += count;
            done += count;
        }
    }

    void copyBits(BitReader in, long count) throws IOException {
        for (long left = count; left > 0; left -= BitReader.TAKE_BITS_MAX) {
            int step = (int) Math.min(left, BitReader.TAKE_BITS_MAX);
            writeBits(in.takeLong(step), step);
        }
    }

    /** Fills the remaining bits of the current byte with {@code value}. */
    void pad(long value) throws IOException {
        if (pendingBitCount == 0 || value >>> (8 - pendingBitCount) != 0) {
            throw new PatchException("the patch has invalid padding");
        }
        writeBits(value, 8 - pendingBitCount);
    }

    void startBlock(byte[] headerBytes, int headerBits) throws IOException {
        BitReader in = new BitReader(new ArrayInput(headerBytes), headerBytes.length);
        header.read(in);
        // A stored block's 3 header bits are followed by padding to a whole byte, and 32 bits of length fields.
        if (headerBits != in.position() + (header.isStored() ? (-(pendingBitCount + 3) & 7) + 32 : 0)) {
            throw new DeflateException("wrong header length");
        }
        in.seek(0);
        copyBits(in, headerBits);
        System.arraycopy(header.literalLengthCode.encoding, 0, plainLiterals, 0, plainLiterals.length);
        plainLiterals[PatchFormat.ESCAPE] = HuffmanCode.ABSENT;
    }

    /**
     * Writes the tokens that start before {@code end}, and returns the index after the last of these tokens. The array
     * must extend three bytes beyond {@code end}.
     */
    int writeTokens(byte[] tokens, int end) throws IOException {
        int at = 0;
        while (at < end) {
            flushIfFull();
            int limit = Math.min(end, at + STEP_BYTES);
            at = header.isStored() ? copyStoredTokens(tokens, at, limit) : encode(tokens, at, limit);
        }
        return at;
    }

    void endBlock() throws IOException {
        if (!header.isStored()) {
            int entry = header.literalLengthCode.encoding[BlockHeader.END_OF_BLOCK];
            if (entry == HuffmanCode.ABSENT) {
                throw new DeflateException("no code for the end of the block");
            }
            writeBits(entry >>> 8, entry & 255);
        }
    }

    void finish() throws IOException {
        checkAligned();
        flush();
        if (remainingBytes > 0) {
            throw new PatchException("the patch ends " + remainingBytes + " bytes before the end of the target");
        }
    }

    private void checkAligned() throws PatchException {
        if (pendingBitCount != 0) {
            throw new PatchException("the patch leaves a byte incomplete");
        }
    }

    private void writeBits(long value, int count) throws IOException {
        flushIfFull();
        pendingWord |= value << pendingBitCount;
        pendingBitCount += count;
        Words.put(buffer, bufferedBytes, pendingWord);
        bufferedBytes += pendingBitCount >>> 3;
        pendingWord >>>= pendingBitCount & ~7;
        pendingBitCount &= 7;
    }

    private void flushIfFull() throws IOException {
        if (bufferedBytes >= BUFFER_BYTES) {
            flush();
        }
    }

    private void flush() throws IOException {
        if (bufferedBytes > remainingBytes) {
            throw new PatchException("the patch produces more bytes than the target has");
        }
        out.write(buffer, 0, bufferedBytes);
        remainingBytes -= bufferedBytes;
        bufferedBytes = 0;
    }

    private int copyStoredTokens(byte[] tokens, int from, int end) throws DeflateException {
        int escape = Words.indexOf(tokens, from, end, PatchFormat.ESCAPE);
        System.arraycopy(tokens, from, buffer, bufferedBytes, escape - from);
        bufferedBytes += escape - from;
        if (escape == end) {
            return end;
        }
        if (tokens[escape + 1] != (byte) PatchFormat.ESCAPED_LITERAL) {
            throw new DeflateException("a match in a stored block");
        }
        buffer[bufferedBytes++] = (byte) PatchFormat.ESCAPE;
        return escape + 2;
    }

    /** Applies the Huffman codes. The method is not split up, so that the loop's state stays in registers. */
    private int encode(byte[] tokens, int from, int end) throws DeflateException {
        int[] literals = plainLiterals;
        byte[] output = buffer;
        long word = pendingWord;
        int bitCount = pendingBitCount;
        int outputIndex = bufferedBytes;
        int at = from;
        while (at < end) {
            int entry = literals[tokens[at] & 255];
            if (entry != HuffmanCode.ABSENT) {
                // Encode up to three literals at a time; three codes of 15 bits always fit into the word.
                word |= (long) (entry >>> 8) << bitCount;
                bitCount += entry & 255;
                entry = literals[tokens[++at] & 255];
                if (entry != HuffmanCode.ABSENT && at + 1 < end) {
                    word |= (long) (entry >>> 8) << bitCount;
                    bitCount += entry & 255;
                    entry = literals[tokens[++at] & 255];
                    if (entry != HuffmanCode.ABSENT) {
                        word |= (long) (entry >>> 8) << bitCount;
                        bitCount += entry & 255;
                        at++;
                    }
                }
            } else {
                boolean isEscapedLiteral = tokens[at + 1] == (byte) PatchFormat.ESCAPED_LITERAL;
                long code = isEscapedLiteral
                        ? header.literalLengthCode.encoding[PatchFormat.ESCAPE]
                        : encodeMatch(tokens, at);
                word |= (code >>> 8) << bitCount;
                bitCount += (int) code & 255;
                if (bitCount >= HuffmanCode.ABSENT || tokens[at] != (byte) PatchFormat.ESCAPE) {
                    throw new DeflateException("a token has no Huffman code");
                }
                at += isEscapedLiteral ? 2 : 4;
            }
            Words.put(output, outputIndex, word);
            outputIndex += bitCount >>> 3;
            word >>>= bitCount & ~7;
            bitCount &= 7;
        }
        pendingWord = word;
        pendingBitCount = bitCount;
        bufferedBytes = outputIndex;
        return at;
    }

    /** Returns {@code bits << 8 | bitCount}; a missing code gives a count of at least {@link HuffmanCode#ABSENT}. */
    private long encodeMatch(byte[] tokens, int at) {
        int distance = ((tokens[at + 1] & 255) << 8) | (tokens[at + 2] & 255);
        int length = tokens[at + 3] & 255;
        int symbol = MatchCodes.LENGTH_SYMBOL[length];
        int entry = header.literalLengthCode.encoding[symbol];
        int bitCount = entry & 255;
        long code = (entry >>> 8) | ((long) (length - MatchCodes.LENGTH_BASE[symbol]) << bitCount);
        bitCount += MatchCodes.LENGTH_EXTRA_BITS[symbol];
        int extraBits = 30 - Integer.numberOfLeadingZeros(distance | 2);
        entry = header.distanceCode.encoding[2 * extraBits + (distance >>> extraBits)];
        code |= (long) (entry >>> 8) << bitCount;
        bitCount += entry & 255;
        code |= (long) (distance & ((1 << extraBits) - 1)) << bitCount;
        return (code << 8) | (bitCount + extraBits);
    }
}
