package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.MessageFormat;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An encoded message.
 *
 * @param headers the {@link HeaderBlock}; empty if there are no headers
 * @param bytes the total length that the message occupies in the stream
 */
@SuppressWarnings("ArrayRecordComponent") // an internal carrier that is never compared; a copy would be wasted
record OutgoingMessage(byte[] headers, ByteBuffer value, int bytes) {
    /** @throws OverlayException if the value cannot be encoded or is too long */
    static <T> OutgoingMessage of(TopicWiring wiring, TopicCodec<T> codec, T value, Headers headers) {
        ByteBuffer encoded;
        try {
            encoded = codec.encode(value);
        } catch (IOException | RuntimeException e) {
            throw new OverlayException(
                    Reason.CODEC,
                    "cannot publish to topic " + wiring.topic() + ": the value cannot be encoded: " + e.getMessage(),
                    e);
        }
        byte[] block = HeaderBlock.encode(headers);
        long bytes = (long) MessageFormat.HEADER_BYTES + block.length + encoded.remaining();
        if (bytes > wiring.settings().messageBytesMax()) {
            throw new OverlayException(
                    Reason.TOO_LARGE,
                    "cannot publish to topic " + wiring.topic() + ": the message has " + bytes
                            + " bytes and the limit is " + wiring.settings().messageBytesMax()
                            + ", a quarter of banyan.live.window; raise that setting on all members, or send a file");
        }
        return new OutgoingMessage(block, encoded, (int) bytes);
    }

    /** Writes the message in the {@link MessageFormat}. */
    void write(ByteBuf out, long publishedMicros) {
        out.writeInt(MessageFormat.lengthWord(bytes - MessageFormat.HEADER_BYTES, headers.length > 0));
        out.writeLong(publishedMicros);
        if (headers.length > 0) {
            out.writeBytes(headers);
        }
        out.writeBytes(value);
    }
}
