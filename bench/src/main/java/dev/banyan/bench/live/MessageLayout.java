package dev.banyan.bench.live;

import java.nio.ByteBuffer;

/**
 * The header of a benchmark message: its number and its send time (at a fixed rate, the scheduled time), as big-endian
 * 64-bit integers. The time is a {@link System#nanoTime}, which all processes of a machine share. Offsets are absolute,
 * and the buffer's position does not change.
 */
public final class MessageLayout {
    public static final int BYTES_MIN = 2 * Long.BYTES;

    private static final int SENT_NANOS_OFFSET = Long.BYTES;

    private MessageLayout() {}

    public static void write(ByteBuffer message, int offset, long number, long sentNanos) {
        message.putLong(offset, number);
        message.putLong(offset + SENT_NANOS_OFFSET, sentNanos);
    }

    public static long number(ByteBuffer message, int offset) {
        return message.getLong(offset);
    }

    public static long sentNanos(ByteBuffer message, int offset) {
        return message.getLong(offset + SENT_NANOS_OFFSET);
    }
}
