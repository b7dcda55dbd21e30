package dev.banyan.overlay.engine.bulk.patch;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Accesses byte arrays eight bytes at a time, in little-endian order. */
final class Words {
    /** An odd multiplier for hashing, which mixes a value's bits into the high bits of the product. */
    static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    private static final long ONES = 0x0101010101010101L;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Words() {}

    static long get(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    static void put(byte[] bytes, int at, long value) {
        LONGS.set(bytes, at, value);
    }

    /**
     * Returns the index of the first byte in {@code [from, to)} that equals {@code value} (0 to 255), or {@code to} if
     * there is none.
     */
    static int indexOf(byte[] bytes, int from, int to, int value) {
        long pattern = ONES * value;
        int at = from;
        for (; at <= to - 8; at += 8) {
            long word = get(bytes, at) ^ pattern;
            // The standard SWAR test for a zero byte: the result's lowest set bit marks the word's first zero byte.
            long zeros = (word - ONES) & ~word & (ONES << 7);
            if (zeros != 0) {
                return at + (Long.numberOfTrailingZeros(zeros) >>> 3);
            }
        }
        while (at < to && (bytes[at] & 255) != value) {
            at++;
        }
        return at;
    }

    /**
     * Returns the smallest power of two that is at least {@code value}, clamped to {@code min} and {@code max}. Both
     * limits must be powers of two.
     */
    static int clampedPowerOfTwo(long value, int min, int max) {
        return value <= min ? min : (int) Math.min(max, Long.highestOneBit(value - 1) << 1);
    }
}
