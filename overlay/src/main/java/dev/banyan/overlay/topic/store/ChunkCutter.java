package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.SharedMessages;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Cuts one stream's bytes into {@link Chunk}s of whole messages. Its memory grows with the bytes received, not with the length that a header claims. */
final class ChunkCutter {
    private byte[] buffer = {};
    private int bufferedBytes;
    private long lastNumber;

    /** @param lastNumber the number of the message that precedes the first bytes */
    ChunkCutter(long lastNumber) {
        this.lastNumber = lastNumber;
    }

    /** The number of the last whole message. */
    long lastNumber() {
        return lastNumber;
    }

    /** The number of buffered bytes of the incomplete message. */
    int bufferedBytes() {
        return bufferedBytes;
    }

    /** Consumes the bytes, and returns the messages that they complete, or null. Throws if a length is invalid. */
    @Nullable
    Chunk add(ByteBuf bytes) {
        int total = bufferedBytes + bytes.readableBytes();
        if (bufferedBytes == 0 && SharedMessages.canKeepArray(bytes)) {
            buffer = bytes.array();
        } else {
            buffer = total > buffer.length ? Arrays.copyOf(buffer, Math.max(total, 2 * bufferedBytes)) : buffer;
            bytes.readBytes(buffer, bufferedBytes, bytes.readableBytes());
        }
        ByteBuffer view = ByteBuffer.wrap(buffer);
        long first = lastNumber + 1;
        long latestPublishedMicros = Long.MIN_VALUE;
        int end = 0;
        while (total - end >= MessageFormat.HEADER_BYTES) {
            int bodyBytes = MessageFormat.bodyBytes(view.getInt(end));
            if (bodyBytes > MessageFormat.BODY_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "message " + (lastNumber + 1) + " claims a body of " + bodyBytes + " bytes");
            }
            if (total - end - MessageFormat.HEADER_BYTES < bodyBytes) {
                break;
            }
            latestPublishedMicros = Math.max(latestPublishedMicros, view.getLong(end + Integer.BYTES));
            end += MessageFormat.HEADER_BYTES + bodyBytes;
            lastNumber++;
        }
        bufferedBytes = total - end;
        if (end == 0) {
            return null;
        }
        byte[] wholeMessages = end == buffer.length ? buffer : Arrays.copyOf(buffer, end);
        buffer = Arrays.copyOfRange(buffer, end, total);
        return new Chunk(first, lastNumber, latestPublishedMicros, 0, wholeMessages);
    }
}
