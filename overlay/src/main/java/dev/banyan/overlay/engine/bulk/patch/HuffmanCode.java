package dev.banyan.overlay.engine.bulk.patch;

import java.util.Arrays;

/**
 * A canonical Huffman code of RFC 1951, section 3.2.2. The code may be incomplete (a bit sequence belongs to no
 * symbol), but not oversubscribed.
 */
final class HuffmanCode {
    /**
     * The entry in {@link #encoding} of a symbol that has no code. As a code length, this value exceeds the number of
     * bits of any valid literal or match. A writer can therefore detect a missing code from the total length alone.
     */
    static final int ABSENT = 64;

    private static final int LENGTH_MAX = 15;
    private static final int SYMBOLS_MAX = 288;

    /** For each symbol, {@code code << 8 | length}, with the code's first bit lowest. */
    final int[] encoding = new int[SYMBOLS_MAX];

    private final int[] decodingTable;
    private final int[] countByLength = new int[LENGTH_MAX + 1];
    private final int[] firstCodeByLength = new int[LENGTH_MAX + 1];
    private final int[] firstRankByLength = new int[LENGTH_MAX + 1];
    /** The symbols in the order of their codes. A symbol's index here is its rank. */
    private final int[] symbolsByRank = new int[SYMBOLS_MAX];

    private final int tableBits;
    private boolean decodingBuilt;

    HuffmanCode(int tableBits) {
        this.tableBits = tableBits;
        decodingTable = new int[1 << tableBits];
    }

    static int symbol(int entry) {
        return (entry >>> 8) & 511;
    }

    void setCodeLengths(byte[] lengths, int from, int count) throws DeflateException {
        decodingBuilt = false;
        Arrays.fill(countByLength, 0);
        Arrays.fill(encoding, ABSENT);
        for (int symbol = 0; symbol < count; symbol++) {
            countByLength[lengths[from + symbol]]++;
        }
        int code = 0;
        int rank = 0;
        for (int length = 1; length <= LENGTH_MAX; length++) {
            firstCodeByLength[length] = code;
            firstRankByLength[length] = rank;
            rank += countByLength[length];
            code = 2 * (code + countByLength[length]);
            countByLength[length] = 0;
        }
        if (code > 2 << LENGTH_MAX) {
            throw new DeflateException("oversubscribed Huffman code");
        }
        for (int symbol = 0; symbol < count; symbol++) {
            add(symbol, lengths[from + symbol]);
        }
    }

    private void add(int symbol, int length) {
        if (length > 0) {
            int index = countByLength[length]++;
            symbolsByRank[firstRankByLength[length] + index] = symbol;
            encoding[symbol] = ((Integer.reverse(firstCodeByLength[length] + index) >>> (32 - length)) << 8) | length;
        }
    }

    /**
     * Returns the lookup table that maps the next {@code tableBits} bits of the compressed data to {@code symbol << 8 |
     * length}. An entry is positive for a literal byte that the caller can copy as it is. The sign bit is set for the
     * byte {@link PatchFormat#ESCAPE}, which the caller must escape, and for symbols that are not literals. An entry is
     * zero for a code that is unassigned or longer than {@code tableBits}.
     */
    int[] decodingTable() {
        if (!decodingBuilt) {
            decodingTable[0] = 0;
            for (int length = 1; length <= tableBits; length++) {
                extendDecodingTable(length);
            }
            decodingBuilt = true;
        }
        return decodingTable;
    }

    private void extendDecodingTable(int length) {
        int half = 1 << (length - 1);
        System.arraycopy(decodingTable, 0, decodingTable, half, half);
        for (int index = 0; index < countByLength[length]; index++) {
            int symbol = symbolsByRank[firstRankByLength[length] + index];
            int sign = symbol > 255 || symbol == PatchFormat.ESCAPE ? Integer.MIN_VALUE : 0;
            decodingTable[encoding[symbol] >>> 8] = sign | (symbol << 8) | length;
        }
    }

    /** Decodes a code that is too long for the table of {@link #decodingTable()}, and returns {@code symbol << 8 | length}. */
    int decodeLong(long bits) throws DeflateException {
        int reversed = Integer.reverse((int) bits);
        for (int length = tableBits + 1; length <= LENGTH_MAX; length++) {
            int index = (reversed >>> (32 - length)) - firstCodeByLength[length];
            if (index >= 0 && index < countByLength[length]) {
                return (symbolsByRank[firstRankByLength[length] + index] << 8) | length;
            }
        }
        throw new DeflateException("unassigned Huffman code");
    }
}
