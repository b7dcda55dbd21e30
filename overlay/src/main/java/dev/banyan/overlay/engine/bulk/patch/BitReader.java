package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;

/** Reads bits, lowest first (RFC 1951). Hot loops work on {@link #buffer} and {@link #bit} directly. */
final class BitReader {
    /** The maximum number of bits that a caller may request from {@link #takeLong}. */
    static final int TAKE_BITS_MAX = 56;

    private static final int PADDING_BYTES = 16;

    final byte[] buffer;

    /** The index in {@link #buffer} of the next bit to read, counted in bits. */
    int bit;

    private final PatchInput input;
    private final long sizeBytes;
    private long bufferStartInInputBytes;
    private int refillAtBit;

    BitReader(PatchInput input, int bufferBytes) {
        this.input = input;
        sizeBytes = input.sizeBytes();
        buffer = new byte[bufferBytes + PADDING_BYTES];
    }

    /** Returns the position in the input, in bits. */
    long position() {
        return 8 * bufferStartInInputBytes + bit;
    }

    void seek(long position) {
        long offset = position - 8 * bufferStartInInputBytes;
        if (offset >= 0 && offset < refillAtBit) {
            bit = (int) offset;
        } else {
            bufferStartInInputBytes = position >>> 3;
            bit = (int) (position & 7);
            refillAtBit = 0;
        }
    }

    /**
     * Refills the buffer if necessary, and returns a bit index above {@link #bit}. A 64-bit word can be read from the
     * buffer at any bit below that index. Such a word may reach past the end of the input. If the caller consumes bits
     * beyond the end, the next call of this method or of {@link #checkWithinInput} throws.
     */
    int fill() throws IOException {
        if (bit >= refillAtBit) {
            refill();
        }
        return refillAtBit;
    }

    private void refill() throws IOException {
        seek(position());
        if (bufferStartInInputBytes >= sizeBytes) {
            throw new DeflateException("truncated");
        }
        int filledBytes = (int) Math.min(buffer.length - PADDING_BYTES, sizeBytes - bufferStartInInputBytes);
        input.read(bufferStartInInputBytes, buffer, 0, filledBytes);
        refillAtBit = 8 * (bufferStartInInputBytes + filledBytes == sizeBytes ? filledBytes : filledBytes - 8);
    }

    void checkWithinInput() throws DeflateException {
        if (position() > 8 * sizeBytes) {
            throw new DeflateException("truncated");
        }
    }

    /** Returns at least {@link #TAKE_BITS_MAX} bits without consuming them. The first unread bit is the lowest. */
    long peek() throws IOException {
        fill();
        return Words.get(buffer, bit >>> 3) >>> (bit & 7);
    }

    long takeLong(int count) throws IOException {
        long value = peek() & ((1L << count) - 1);
        bit += count;
        return value;
    }

    int take(int count) throws IOException {
        return (int) takeLong(count);
    }
}
