package dev.banyan.overlay.engine.bulk.patch;

/**
 * The constants of patch format 1, which {@code docs/internals/patch-format.md} describes. Changing any of them makes a
 * new format.
 */
final class PatchFormat {
    /** The first four bytes of a patch: "BNYP" in ASCII. */
    static final int MAGIC = 0x424E5950;

    static final int VERSION = 1;
    static final int HEADER_BYTES = 21;

    // The columns of a frame. A patch is a header followed by frames, and each column holds one type of value.
    // SPANS lists deflate blocks of the old version to tokenise. INSERTS and COPIES hold lengths, MOVES the changes of
    // the position from which to copy, and LITERALS the inserted bytes.
    static final int PIECES = 0;
    static final int BLOCK_HEADERS = 1;
    static final int SPANS = 2;
    static final int INSERTS = 3;
    static final int COPIES = 4;
    static final int MOVES = 5;
    static final int LITERALS = 6;
    static final int COLUMN_COUNT = 7;

    // The kinds of piece, a consecutive part of the new version. RAW is plain bytes, BLOCK a deflate block, BASE_BITS
    // bits copied from the old version, and PADDING the bits up to the next byte boundary. END ends the patch.
    static final int END = 0;
    static final int RAW = 1;
    static final int BLOCK = 2;
    static final int BASE_BITS = 3;
    static final int PADDING = 4;

    /** Maximum total size of the uncompressed columns of one frame. */
    static final int FRAME_BYTES_MAX = 1 << 20;

    /**
     * The content of a piece is encoded as inserted bytes and copied ranges, in windows of this size. No insertion or
     * copy crosses the boundary of a window.
     */
    static final int WINDOW_BYTES = 1 << 18;

    static final int COPY_BYTES_MIN = 6;
    static final int BLOCK_HEADER_BYTES_MAX = 320;

    /**
     * The byte that starts a match token. If {@link #ESCAPED_LITERAL} follows, the two bytes stand for a literal byte
     * with the value {@code ESCAPE} instead.
     */
    static final int ESCAPE = 0xD5;

    static final int ESCAPED_LITERAL = 0xFF;

    private PatchFormat() {}

    /** Returns the maximum size in bytes of the tokens of an old or new version that is {@code inputBytes} long. */
    static long tokenBytesMax(long inputBytes) {
        return 4 * inputBytes + (1 << 20);
    }

    /**
     * Returns the maximum number of deflate blocks that are tokenised in an old or new version that is {@code
     * inputBytes} long. The limit exists because Huffman tables must be built for each block.
     */
    static long blockCountMax(long inputBytes) {
        return inputBytes / 128 + 4096;
    }

    static long zigzag(long value) {
        return (value << 1) ^ (value >> 63);
    }

    static long unzigzag(long value) {
        return (value >>> 1) ^ -(value & 1);
    }
}
