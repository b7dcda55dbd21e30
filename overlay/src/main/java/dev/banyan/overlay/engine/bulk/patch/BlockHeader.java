package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;
import java.util.Arrays;

/** The most recently read header of a deflate block (RFC 1951, section 3.2.3), without the length of a stored block. */
final class BlockHeader {
    static final int SYMBOL_TABLE_BITS = 11;
    static final int DISTANCE_TABLE_BITS = 9;
    static final int END_OF_BLOCK = 256;

    private static final int STORED = 0;
    private static final int FIXED = 1;
    private static final int DYNAMIC = 2;
    private static final int[] CODE_LENGTH_ORDER = {16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15};

    final HuffmanCode literalLengthCode = new HuffmanCode(SYMBOL_TABLE_BITS);
    final HuffmanCode distanceCode = new HuffmanCode(DISTANCE_TABLE_BITS);
    private final HuffmanCode codeLengthCode = new HuffmanCode(7);
    private final byte[] codeLengths = new byte[320];
    /** BFINAL in bit 0, and BTYPE in bits 1 and 2. */
    private int flags;

    boolean isLast() {
        return (flags & 1) != 0;
    }

    boolean isStored() {
        return flags >>> 1 == STORED;
    }

    void read(BitReader in) throws IOException {
        flags = in.take(3);
        switch (flags >>> 1) {
            case STORED -> {}
            case FIXED -> assignFixed();
            case DYNAMIC -> readDynamic(in);
            default -> throw new DeflateException("reserved type");
        }
    }

    private void assignFixed() throws DeflateException {
        Arrays.fill(codeLengths, 0, 288, (byte) 8);
        Arrays.fill(codeLengths, 144, 256, (byte) 9);
        Arrays.fill(codeLengths, 256, 280, (byte) 7);
        Arrays.fill(codeLengths, 288, 318, (byte) 5);
        literalLengthCode.setCodeLengths(codeLengths, 0, 288);
        distanceCode.setCodeLengths(codeLengths, 288, 30);
    }

    private void readDynamic(BitReader in) throws IOException {
        int symbolCount = in.take(5) + 257;
        int distanceCount = in.take(5) + 1;
        int lengthCount = in.take(4) + 4;
        if (symbolCount > 286 || distanceCount > 30) {
            throw new DeflateException("too many symbols");
        }
        for (int i = 0; i < CODE_LENGTH_ORDER.length; i++) {
            codeLengths[CODE_LENGTH_ORDER[i]] = (byte) (i < lengthCount ? in.take(3) : 0);
        }
        codeLengthCode.setCodeLengths(codeLengths, 0, CODE_LENGTH_ORDER.length);
        int[] table = codeLengthCode.decodingTable();
        for (int at = 0; at < symbolCount + distanceCount; ) {
            at += readLengths(in, table, at, symbolCount + distanceCount);
        }
        literalLengthCode.setCodeLengths(codeLengths, 0, symbolCount);
        distanceCode.setCodeLengths(codeLengths, symbolCount, distanceCount);
    }

    /** Reads one code length or one run of code lengths, and returns how many lengths were read. */
    private int readLengths(BitReader in, int[] table, int at, int end) throws IOException {
        long bits = in.peek();
        int entry = table[(int) bits & 127];
        if (entry == 0) {
            throw new DeflateException("unassigned Huffman code");
        }
        in.bit += entry & 15;
        int symbol = HuffmanCode.symbol(entry);
        if (symbol < 16) {
            codeLengths[at] = (byte) symbol;
            return 1;
        }
        int extraBits = symbol == 18 ? 7 : symbol - 14;
        int count = (symbol == 18 ? 11 : 3) + ((int) (bits >>> (entry & 15)) & ((1 << extraBits) - 1));
        in.bit += extraBits;
        if (at + count > end || (symbol == 16 && at == 0)) {
            throw new DeflateException("invalid run of code lengths");
        }
        Arrays.fill(codeLengths, at, at + count, symbol == 16 ? codeLengths[at - 1] : 0);
        return count;
    }
}
