package dev.banyan.overlay.engine.live;

import java.nio.charset.StandardCharsets;

/** The destination of a frame's fields: a buffer, or a counter that only measures the frame. */
interface FrameOut {
    /** Writes one byte. */
    void u8(int value);

    /** Writes eight bytes. */
    void i64(long value);

    /**
     * Writes a variable-length integer from 0 to {@link #NUMBER_MAX}: one, two, four or eight bytes, with the length in
     * the two highest bits (RFC 9000, section 16).
     */
    void number(long value);

    /** Writes the text's length in UTF-8 bytes as a {@link #number}, followed by those bytes. */
    void text(String text);

    /** The largest value that {@link #number} can write. */
    long NUMBER_MAX = (1L << 62) - 1;

    /** Returns how many bytes {@link #number} writes for a value. */
    static int varintLength(long value) {
        if (value < 0 || value > NUMBER_MAX) {
            throw new IllegalArgumentException("the number must be 0 to " + NUMBER_MAX + ", was " + value);
        }
        return value < 1 << 6 ? 1 : value < 1 << 14 ? 2 : value < 1 << 30 ? 4 : 8;
    }

    /** Counts bytes without writing them. */
    final class Counter implements FrameOut {
        private int bytes;

        int bytes() {
            return bytes;
        }

        @Override
        public void u8(int value) {
            bytes++;
        }

        @Override
        public void i64(long value) {
            bytes += Long.BYTES;
        }

        @Override
        public void number(long value) {
            bytes += varintLength(value);
        }

        @Override
        public void text(String text) {
            int textBytes = text.getBytes(StandardCharsets.UTF_8).length;
            bytes += varintLength(textBytes) + textBytes;
        }
    }
}
