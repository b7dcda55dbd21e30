package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;

/**
 * Finds the deflate blocks of the target (new file) that also occur, bit for bit, in the base (old file). When the
 * patch is applied, such blocks are copied from the base without being decompressed.
 */
final class UnchangedBlocks {
    private static final int HASH_SLOTS_MAX = 1 << 18;
    private static final int HASHED_BLOCK_BITS_MIN = 1024;

    /** With {@link #hashes}, a hash table of the base's blocks. A block replaces any earlier one in its slot. */
    private final long[] startBits;

    private final int[] hashes;
    private final BitReader base;
    private final BitReader target;
    private final long baseBits;

    /** If {@link #lastBlockMatched}, that block's bit position in the base minus its position in the target. */
    private long baseOffsetBits;

    private boolean lastBlockMatched;

    UnchangedBlocks(PatchInput base, PatchInput target) {
        this.base = new BitReader(base, 1024);
        this.target = new BitReader(target, 1024);
        baseBits = 8 * base.sizeBytes();
        startBits = new long[Words.clampedPowerOfTwo(base.sizeBytes() / 1024, 64, HASH_SLOTS_MAX)];
        hashes = new int[startBits.length];
    }

    void addBaseBlock(Tokeniser.Block block) throws IOException {
        if (block.bitCount() >= HASHED_BLOCK_BITS_MIN) {
            int hash = hash(base, block);
            hashes[hash & (hashes.length - 1)] = hash;
            startBits[hash & (hashes.length - 1)] = block.startBit();
        }
    }

    /**
     * Returns the bit position at which the base has the same bits as the target's block, or -1 if none is found. The
     * search is not exhaustive: it tries the position that the previous block's match predicts, and then, for a block
     * of at least {@link #HASHED_BLOCK_BITS_MIN} bits, one candidate from a hash table.
     */
    long findInBase(Tokeniser.Block block) throws IOException {
        lastBlockMatched = lastBlockMatched && baseMatchesAt(block.startBit() + baseOffsetBits, block);
        if (!lastBlockMatched && block.bitCount() >= HASHED_BLOCK_BITS_MIN) {
            int hash = hash(target, block);
            int slot = hash & (hashes.length - 1);
            baseOffsetBits = startBits[slot] - block.startBit();
            lastBlockMatched = hashes[slot] == hash && baseMatchesAt(startBits[slot], block);
        }
        return lastBlockMatched ? block.startBit() + baseOffsetBits : -1;
    }

    private boolean baseMatchesAt(long startBit, Tokeniser.Block block) throws IOException {
        if (startBit + block.bitCount() > baseBits) {
            return false;
        }
        base.seek(startBit);
        target.seek(block.startBit());
        for (long left = block.bitCount(); left > 0; left -= BitReader.TAKE_BITS_MAX) {
            int count = (int) Math.min(left, BitReader.TAKE_BITS_MAX);
            if (base.takeLong(count) != target.takeLong(count)) {
                return false;
            }
        }
        return true;
    }

    private static int hash(BitReader in, Tokeniser.Block block) throws IOException {
        in.seek(block.endBit() - BitReader.TAKE_BITS_MAX);
        return (int) (((in.takeLong(BitReader.TAKE_BITS_MAX) + block.bitCount()) * Words.HASH_MULTIPLIER) >>> 32);
    }
}
