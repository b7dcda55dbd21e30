package dev.banyan.overlay.engine.bulk.delta;

import dev.banyan.overlay.base.digest.Checksum;

/**
 * A rolling checksum over a window of fixed length. It is CRC32C without the initial value and the final XOR, because
 * those would prevent rolling. CRC32C is used because the JVM computes it for a whole window with dedicated CPU
 * instructions.
 *
 * <p>Immutable and thread-safe.
 */
final class RollingSum {
    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int[] ENTER_TABLE = enterTable();

    private final int windowBytes;
    /** The standard CRC32C of a window of zeros. For any window, the standard CRC32C XOR this value is the rolling sum. */
    private final int crcOfZeroWindow;
    /** For each byte value, the value to XOR into the sum when that byte leaves the window. */
    private final int[] leaveTable = new int[256];

    RollingSum(int windowBytes) {
        this.windowBytes = windowBytes;
        crcOfZeroWindow = Checksum.crc32c(new byte[windowBytes], 0, windowBytes);
        byte[] window = new byte[windowBytes + 1];
        int zerosCrc = Checksum.crc32c(window, 0, window.length);
        // The CRC is linear, so a byte's contribution is the XOR of the contributions of its set bits.
        for (int bit = 1; bit < leaveTable.length; bit <<= 1) {
            window[0] = (byte) bit;
            int contribution = Checksum.crc32c(window, 0, window.length) ^ zerosCrc;
            for (int rest = 0; rest < bit; rest++) {
                leaveTable[bit | rest] = leaveTable[rest] ^ contribution;
            }
        }
    }

    private static int[] enterTable() {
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

    /** Converts the standard CRC32C of a window to its rolling sum. */
    int ofCrc(int crc) {
        return crc ^ crcOfZeroWindow;
    }

    int of(byte[] bytes, int from) {
        return ofCrc(Checksum.crc32c(bytes, from, windowBytes));
    }

    /** The sum after the window has moved by one byte. */
    int roll(int sum, byte leavingByte, byte enteringByte) {
        return (sum >>> 8) ^ ENTER_TABLE[(sum ^ enteringByte) & 0xff] ^ leaveTable[leavingByte & 0xff];
    }
}
