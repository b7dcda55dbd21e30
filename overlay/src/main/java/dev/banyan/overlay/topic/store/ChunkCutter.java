package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.MessageFormat;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Cuts one stream's bytes into {@link Chunk}s of whole messages. Its memory grows with the bytes received, not with the length that a header claims. */
final class ChunkCutter {
    private byte[] held = {};
    private int heldBytes;
    private long number;

    /** @param number the number of the message that precedes the first bytes */
    ChunkCutter(long number) {
        this.number = number;
    }

    /** The number of the last whole message. */
    long number() {
        return number;
    }

    /** The number of buffered bytes of the incomplete message. */
    int heldBytes() {
        return heldBytes;
    }

    /** Copies the bytes, and returns the messages that they complete, if any. */
    @Nullable
    Chunk add(ByteBuf bytes) {
        int total = heldBytes + bytes.readableBytes();
        if (total > held.length) {
            held = Arrays.copyOf(held, Math.max(total, 2 * heldBytes));
        }
        bytes.readBytes(held, heldBytes, bytes.readableBytes());
        ByteBuffer view = ByteBuffer.wrap(held);
        long first = number + 1;
        long micros = Long.MIN_VALUE;
        int end = 0;
        while (total - end >= MessageFormat.HEADER_BYTES) {
            int body = MessageFormat.bodyBytes(view.getInt(end));
            if (body > MessageFormat.BODY_BYTES_MAX) {
                throw new IllegalArgumentException("message " + (number + 1) + " claims a body of " + body + " bytes");
            }
            if (total - end - MessageFormat.HEADER_BYTES < body) {
                break;
            }
            micros = Math.max(micros, view.getLong(end + Integer.BYTES));
            end += MessageFormat.HEADER_BYTES + body;
            number++;
        }
        heldBytes = total - end;
        if (end == 0) {
            return null;
        }
        byte[] whole = end == held.length ? held : Arrays.copyOf(held, end);
        held = Arrays.copyOfRange(held, end, total);
        return new Chunk(first, number, micros, 0, whole);
    }
}
