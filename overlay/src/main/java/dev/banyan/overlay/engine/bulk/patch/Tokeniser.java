package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;

/**
 * Removes the Huffman coding from deflate blocks and writes their literals and matches to a file as byte-aligned
 * tokens. It accepts a block only if {@link TargetWriter} can reproduce the block exactly from the block's header and
 * its tokens.
 */
final class Tokeniser {
    /** A deflate block: its bits in the input and its bytes in the token file. */
    record Block(long startBit, long endBit, int headerBits, long tokenStart, long tokenEnd) {
        long bitCount() {
            return endBit - startBit;
        }
    }

    private static final int BUFFER_BYTES = 1 << 17;
    private static final int INPUT_BUFFER_BYTES = 1 << 13;

    /**
     * The number of compressed bits that are decoded in one step, which is one call of {@link #decode}. The steps are
     * short so that the method is called often. The JIT then compiles its loop early, and without on-stack replacement.
     */
    private static final int STEP_BITS = 1 << 12;

    private static final int SYMBOL_MASK = (1 << BlockHeader.SYMBOL_TABLE_BITS) - 1;
    private static final int DISTANCE_MASK = (1 << BlockHeader.DISTANCE_TABLE_BITS) - 1;

    private final BlockHeader header = new BlockHeader();

    /** The space beyond {@link #BUFFER_BYTES} holds one step's tokens: at most two bytes per compressed bit. */
    private final byte[] buffer = new byte[BUFFER_BYTES + 2 * STEP_BITS + 32];

    private final BitReader in;
    private final ScratchFile tokenFile;
    private final long tokenBytesMax;
    private long bufferFilePosition;
    private int bufferedBytes;

    Tokeniser(PatchInput input, ScratchFile tokenFile) {
        this.tokenFile = tokenFile;
        in = new BitReader(input, INPUT_BUFFER_BYTES);
        tokenBytesMax = PatchFormat.tokenBytesMax(input.sizeBytes());
    }

    /** Sets where the next block starts and where its tokens go. Unflushed tokens are discarded. */
    void seek(long bitPosition, long tokenPosition) {
        in.seek(bitPosition);
        bufferFilePosition = tokenPosition;
        bufferedBytes = 0;
    }

    long bitPosition() {
        return in.position();
    }

    long tokenPosition() {
        return bufferFilePosition + bufferedBytes;
    }

    boolean wasFinalBlockOfStream() {
        return header.isLast();
    }

    Block nextBlock() throws IOException {
        long startBit = in.position();
        long tokenStart = tokenPosition();
        header.read(in);
        int storedBytes = header.isStored() ? readStoredLength() : 0;
        int headerBits = (int) (in.position() - startBit);
        while (storedBytes > 0) {
            storedBytes -= copyStoredAsLiterals(storedBytes, prepareStep());
        }
        for (boolean ended = header.isStored(); !ended; ) {
            ended = decode(
                    header.literalLengthCode.decodingTable(), header.distanceCode.decodingTable(), prepareStep());
        }
        in.checkWithinInput();
        checkTokenLimit();
        return new Block(startBit, in.position(), headerBits, tokenStart, tokenPosition());
    }

    void flush() throws IOException {
        tokenFile.write(bufferFilePosition, buffer, (int)
                Math.max(0, Math.min(bufferedBytes, tokenBytesMax - bufferFilePosition)));
        bufferFilePosition += bufferedBytes;
        bufferedBytes = 0;
    }

    private void checkTokenLimit() throws DeflateException {
        if (tokenPosition() > tokenBytesMax) {
            throw new DeflateException("more than " + tokenBytesMax + " bytes of tokens");
        }
    }

    /** Makes room for one step's tokens, refills the input buffer, and returns the bit in that buffer at which the step ends. */
    private int prepareStep() throws IOException {
        if (bufferedBytes >= BUFFER_BYTES) {
            checkTokenLimit();
            flush();
        }
        int limitBit = in.fill();
        return Math.min(limitBit, in.bit + STEP_BITS);
    }

    /** Skips to a byte boundary, and reads and checks the length of a stored (uncompressed) block. */
    private int readStoredLength() throws IOException {
        in.bit += -in.bit & 7;
        int length = in.take(16);
        if ((length ^ in.take(16)) != 0xFFFF) {
            throw new DeflateException("inconsistent stored length");
        }
        return length;
    }

    private int copyStoredAsLiterals(int bytesMax, int limitBit) {
        int at = in.bit >>> 3;
        int count = Math.min(bytesMax, (limitBit >>> 3) - at);
        int end = at + count;
        while (at < end) {
            int escapeAt = Words.indexOf(in.buffer, at, end, PatchFormat.ESCAPE);
            System.arraycopy(in.buffer, at, buffer, bufferedBytes, escapeAt - at);
            bufferedBytes += escapeAt - at;
            if (escapeAt < end) {
                buffer[bufferedBytes++] = (byte) PatchFormat.ESCAPE;
                buffer[bufferedBytes++] = (byte) PatchFormat.ESCAPED_LITERAL;
            }
            at = escapeAt + 1;
        }
        in.bit = 8 * end;
        return count;
    }

    /**
     * Decodes symbols up to bit {@code limitBit} of the input buffer, and returns whether the block ended. The method
     * is not split up, so that the loop's state stays in registers.
     */
    private boolean decode(int[] symbols, int[] distances, int limitBit) throws DeflateException {
        byte[] source = in.buffer;
        byte[] out = buffer;
        int bit = in.bit;
        int at = bufferedBytes;
        boolean ended = false;
        while (bit < limitBit) {
            long word = Words.get(source, bit >>> 3) >>> (bit & 7);
            int entry = symbols[(int) word & SYMBOL_MASK];
            if (entry > 0) {
                // A positive entry is a literal that needs no escape. Its low six bits hold the code's length, and Java
                // uses only those bits of a shift distance, so the loop can shift by the entry itself.
                int literalsLeft = BitReader.TAKE_BITS_MAX / BlockHeader.SYMBOL_TABLE_BITS;
                do {
                    out[at++] = (byte) (entry >>> 8);
                    bit += entry & 15;
                    word >>>= entry;
                    entry = symbols[(int) word & SYMBOL_MASK];
                } while (--literalsLeft > 0 && entry > 0);
                continue;
            }
            if (entry == 0) {
                entry = header.literalLengthCode.decodeLong(word);
            }
            bit += entry & 15;
            word >>>= entry;
            int symbol = HuffmanCode.symbol(entry);
            if (symbol < BlockHeader.END_OF_BLOCK) {
                out[at++] = (byte) symbol;
                if (symbol == PatchFormat.ESCAPE) {
                    out[at++] = (byte) PatchFormat.ESCAPED_LITERAL;
                }
                continue;
            }
            if (symbol == BlockHeader.END_OF_BLOCK) {
                ended = true;
                break;
            }
            int lengthBits = MatchCodes.LENGTH_EXTRA_BITS[symbol];
            int length = MatchCodes.LENGTH_BASE[symbol] + ((int) word & ((1 << lengthBits) - 1));
            if (MatchCodes.LENGTH_SYMBOL[length] != symbol) {
                throw new DeflateException("reserved or non-canonical match length");
            }
            word >>>= lengthBits;
            entry = distances[(int) word & DISTANCE_MASK];
            if (entry == 0) {
                entry = header.distanceCode.decodeLong(word);
            }
            int distanceBits = MatchCodes.DISTANCE_EXTRA_BITS[entry >>> 8];
            int distance = MatchCodes.DISTANCE_BASE[entry >>> 8] + ((int) (word >>> entry) & ((1 << distanceBits) - 1));
            bit += lengthBits + (entry & 15) + distanceBits;
            out[at] = (byte) PatchFormat.ESCAPE;
            out[at + 1] = (byte) (distance >>> 8);
            out[at + 2] = (byte) distance;
            out[at + 3] = (byte) length;
            at += 4;
        }
        in.bit = bit;
        bufferedBytes = at;
        return ended;
    }
}
