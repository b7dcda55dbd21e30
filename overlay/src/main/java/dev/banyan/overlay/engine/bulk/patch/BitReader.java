package dev.banyan.overlay.engine.bulk.patch;

import java.io.IOException;

/** Reads bits, lowest first (RFC 1951). Hot loops work on {@link #buffer} and {@link #bit} directly. */
final class BitReader {
    /** The maximum number of bits that a caller may request from {@link #takeLong}. */
    static final int WORD_BITS = 56;

    private static final int SLACK_BYTES = 16;

    final byte[] buffer;

    /** The index in {@link #buffer} of the next bit to read, counted in bits. */
    int bit;

    private final PatchInput input;
    private final long sizeBytes;
    private long bufferOffset;
    private int limitBit;

    BitReader(PatchInput input, int bufferBytes) {
        this.input = input;
        sizeBytes = input.sizeBytes();
        buffer = new byte[bufferBytes + SLACK_BYTES];
    }

    /** Returns the position in the input, in bits. */
    long position() {
        return 8 * bufferOffset + bit;
    }

    void seek(long position) {
        long offset = position - 8 * bufferOffset;
        if (offset >= 0 && offset < limitBit) {
            bit = (int) offset;
        } else {
            bufferOffset = position >>> 3;
            bit = (int) (position & 7);
            limitBit = 0;
        }
    }

    /**
     * Refills the buffer if necessary, and returns a bit index above {@link #bit}. A 64-bit word can be read from the
     * buffer at any bit below that index. Such a word may reach past the end of the input. If the caller consumes bits
     * beyond the end, the next call of this method or of {@link #checkWithinInput} throws.
     */
    int fill() throws IOException {
        if (bit >= limitBit) {
            refill();
        }
        return limitBit;
    }

    private void refill() throws IOException {
        seek(position());
        if (bufferOffset >= sizeBytes) {
            throw new DeflateException("truncated");
        }
        int filledBytes = (int) Math.min(buffer.length - SLACK_BYTES, sizeBytes - bufferOffset);
        input.read(bufferOffset, buffer, 0, filledBytes);
        limitBit = 8 * (bufferOffset + filledBytes == sizeBytes ? filledBytes : filledBytes - 8);
    }

    void checkWithinInput() throws DeflateException {
        if (position() > 8 * sizeBytes) {
            throw new DeflateException("truncated");
        }
    }

    /** Returns at least {@link #WORD_BITS} bits without consuming them. The next bit is the lowest. */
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
