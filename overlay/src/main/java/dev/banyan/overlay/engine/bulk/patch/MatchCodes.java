package dev.banyan.overlay.engine.bulk.patch;

import java.util.Arrays;

/**
 * The DEFLATE tables for match lengths and distances (RFC 1951, section 3.2.5), with lengths reduced by 3 and distances
 * by 1.
 */
final class MatchCodes {
    static final int[] LENGTH_BASE = new int[288];
    static final int[] LENGTH_EXTRA_BITS = new int[288];

    /** The symbol for each length. Length 258 has two encodings, but {@link Tokeniser} accepts only symbol 285. */
    static final int[] LENGTH_SYMBOL = new int[256];

    static final int[] DISTANCE_BASE = new int[30];
    static final int[] DISTANCE_EXTRA_BITS = new int[30];

    static {
        int length = 0;
        for (int symbol = 257; symbol < 285; symbol++) {
            LENGTH_BASE[symbol] = length;
            LENGTH_EXTRA_BITS[symbol] = Math.max(0, (symbol - 261) / 4);
            length += 1 << LENGTH_EXTRA_BITS[symbol];
            Arrays.fill(LENGTH_SYMBOL, LENGTH_BASE[symbol], length, symbol);
        }
        LENGTH_BASE[285] = 255;
        LENGTH_SYMBOL[255] = 285;
        int distance = 0;
        for (int symbol = 0; symbol < 30; symbol++) {
            DISTANCE_BASE[symbol] = distance;
            DISTANCE_EXTRA_BITS[symbol] = Math.max(0, symbol / 2 - 1);
            distance += 1 << DISTANCE_EXTRA_BITS[symbol];
        }
    }

    private MatchCodes() {}
}
