package dev.banyan.overlay.bulk.delta;

import java.util.zip.CRC32C;

/**
 * A checksum of a window of fixed length that moves through bytes one by one: CRC32C without its usual first and last steps, which would keep
 * it from moving. The JVM computes that of a whole window by instructions of the processor.
 *
 * <p>Immutable; any thread.
 */
final class RollingSum {
    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int[] ENTER = enter();

    private final int windowBytes;
    /** What the CRC of a window of zeros is: the usual steps add it to that of every window. */
    private final int ofZeros;
    /** What a byte has left in the sum when it is the one before the window. */
    private final int[] leave = new int[256];

    RollingSum(int windowBytes) {
        this.windowBytes = windowBytes;
        ofZeros = crc(new byte[windowBytes], windowBytes);
        byte[] with = new byte[windowBytes + 1];
        int without = crc(with, with.length);
        // The sum of a byte is that of its bits.
        for (int bit = 1; bit < leave.length; bit <<= 1) {
            with[0] = (byte) bit;
            int alone = crc(with, with.length) ^ without;
            for (int rest = 0; rest < bit; rest++) {
                leave[bit | rest] = leave[rest] ^ alone;
            }
        }
    }

    private static int[] enter() {
        int[] table = new int[256];
        for (int value = 0; value < table.length; value++) {
            int sum = value;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                sum = (sum >>> 1) ^ ((sum & 1) * POLYNOMIAL);
            }
            table[value] = sum;
        }
        return table;
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** The sum of a window of which the usual CRC32C is known. */
    int ofCrc(int crc) {
        return crc ^ ofZeros;
    }

    /** The sum of the window that begins there. */
    int of(byte[] bytes, int from) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, windowBytes);
        return ofCrc((int) crc.getValue());
    }

    /** The sum after the window has moved by one byte. */
    int moved(int sum, byte left, byte entered) {
        return (sum >>> 8) ^ ENTER[(sum ^ entered) & 0xff] ^ leave[left & 0xff];
    }
}
