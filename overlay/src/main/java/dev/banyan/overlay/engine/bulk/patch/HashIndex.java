package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;

/**
 * Maps the hash of {@link #KEY_BYTES} bytes to their position in some content. Only evenly spaced positions are
 * indexed; the distance between them, the stride, grows with the content.
 */
final class HashIndex {
    static final int KEY_BYTES = 24;

    private static final int SLOT_BITS_MAX = 22;
    static final int SLOTS_MAX = 1 << SLOT_BITS_MAX;
    private static final int STRIDE_BYTES_MIN = 8;

    /**
     * The hash table. The upper ten bits of a slot hold bits of the hash, which reject most false matches. The lower
     * bits hold the position's ordinal, {@code position / stride + 1}, so that 0 marks an empty slot.
     */
    private final int[] slots;

    private final int strideBytes;

    HashIndex(PatchInput content, int slotsMax) throws IOException {
        long size = content.sizeBytes();
        strideBytes = strideBytes(size, slotsMax);
        slots = new int[Words.clampedPowerOfTwo(2 * size / strideBytes, 1, slotsMax)];
        int step = Math.max(1 << 14, strideBytes);
        byte[] buffer = new byte[(1 << 14) + KEY_BYTES - 1];
        for (long start = 0; start < size; start += step) {
            int count = (int) Math.min(buffer.length, size - start);
            content.read(start, buffer, 0, count);
            add(buffer, count, (int) (start / strideBytes) + 1);
        }
    }

    /** Returns the distance between indexed positions, a power of two. */
    static int strideBytes(long contentBytes, int slotsMax) {
        return Words.clampedPowerOfTwo(contentBytes / (slotsMax - 2) + 1, STRIDE_BYTES_MIN, 1 << 30);
    }

    /**
     * Returns a position at which the content probably has the same {@link #KEY_BYTES} bytes as {@code bytes} at {@code
     * offset}, or a negative number.
     */
    long find(byte[] bytes, int offset) {
        long hash = hash(bytes, offset);
        int ordinal = slots[slot(hash)] ^ checkBits(hash);
        return ordinal >>> SLOT_BITS_MAX == 0 ? (ordinal - 1L) * strideBytes : -1;
    }

    private void add(byte[] bytes, int count, int firstOrdinal) {
        int ordinal = firstOrdinal;
        for (int offset = 0; offset + KEY_BYTES <= count; offset += strideBytes) {
            long hash = hash(bytes, offset);
            slots[slot(hash)] = checkBits(hash) | ordinal++;
        }
    }

    private int slot(long hash) {
        return (int) (hash >>> 32) & (slots.length - 1);
    }

    private static int checkBits(long hash) {
        return (int) (hash >>> 32) & -SLOTS_MAX;
    }

    private static long hash(byte[] bytes, int offset) {
        long hash = 0;
        for (int i = 0; i < KEY_BYTES; i += 8) {
            hash = (hash + Words.get(bytes, offset + i)) * Words.HASH_MULTIPLIER;
            hash ^= hash >>> 32;
        }
        return hash * Words.HASH_MULTIPLIER;
    }
}
