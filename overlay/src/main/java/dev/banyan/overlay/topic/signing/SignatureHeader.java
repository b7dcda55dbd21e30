package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.engine.live.MessageFormat;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * The reserved header of signed batches, which precedes all other headers of a message. It contains the {@link
 * BatchSignature} in the last message of a batch. If the batch has several messages, the header is empty in the first
 * one, and absent from those in between.
 */
public final class SignatureHeader {
    /** The control character keeps this name distinct from the header names that applications use. */
    public static final String NAME = "\0sig";

    private static final ByteBuffer PREFIX = ByteBuffer.wrap(("\0\4" + NAME).getBytes(StandardCharsets.US_ASCII));
    private static final int FIXED_BYTES = PREFIX.remaining() + Integer.BYTES;

    private SignatureHeader() {}

    /** Consumes this header if it is next in a buffer, and returns its value; otherwise null. */
    public static @Nullable ByteBuffer take(ByteBuffer headers) {
        int at = headers.position();
        if (headers.remaining() < FIXED_BYTES
                || !headers.slice(at, PREFIX.remaining()).equals(PREFIX)) {
            return null;
        }
        int length = headers.getInt(at + PREFIX.remaining());
        if (length < 0 || length > headers.remaining() - FIXED_BYTES) {
            return null;
        }
        headers.position(at + FIXED_BYTES + length);
        return headers.slice(at + FIXED_BYTES, length);
    }

    /**
     * Adds a message to a digest, omitting this header.
     *
     * @param message exactly one message in the {@link MessageFormat}; the buffer is consumed
     * @return the value of this header; null if the message has none
     */
    static @Nullable ByteBuffer updateDigest(ByteBuffer message, MessageDigest digest) {
        boolean hasHeaders = MessageFormat.hasHeaders(message.getInt());
        digest.update(message.slice(message.position(), Long.BYTES));
        message.position(message.position() + Long.BYTES);
        // A truncated header block gets the count -1, so its digest matches no well-formed message.
        int headerCount = 0;
        ByteBuffer value = null;
        if (hasHeaders) {
            headerCount = message.remaining() < Short.BYTES ? -1 : message.getShort();
            value = headerCount > 0 ? take(message) : null;
            headerCount -= value == null ? 0 : 1;
        }
        digest.update((byte) (headerCount >> Byte.SIZE));
        digest.update((byte) headerCount);
        digest.update(message);
        return value;
    }

    /**
     * Completes the digest of a message. The digest covers whether the message has this header. Otherwise a relay could
     * strip the header unnoticed, and a store would confirm a message that the store's readers later reject.
     */
    static byte[] finishDigest(MessageDigest digest, boolean hasHeader) {
        digest.update((byte) (hasHeader ? 1 : 0));
        return digest.digest();
    }

    /** Writes a message, which is consumed, with this header added. */
    static void write(ByteBuffer message, byte[] value, ByteBuf out) {
        boolean hasHeaders = MessageFormat.hasHeaders(message.getInt());
        long timestampMicros = message.getLong();
        int headerCount = hasHeaders ? message.getShort() : 0;
        out.writeInt(MessageFormat.lengthWord(Short.BYTES + FIXED_BYTES + value.length + message.remaining(), true))
                .writeLong(timestampMicros)
                .writeShort(headerCount + 1)
                .writeBytes(PREFIX.duplicate())
                .writeInt(value.length)
                .writeBytes(value)
                .writeBytes(message);
    }

    /** The maximum number of bytes that {@link #write} adds to a message. */
    static int addedBytesMax(byte[] value) {
        return Short.BYTES + FIXED_BYTES + value.length;
    }
}
