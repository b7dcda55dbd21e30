package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.MessageFormat;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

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
        long bytes = (long) block.length + encoded.remaining();
        if (bytes > wiring.settings().messageBytesMax()) {
            checkLarge(wiring, bytes);
        }
        return new OutgoingMessage(block, encoded, MessageFormat.HEADER_BYTES + (int) bytes);
    }

    private static void checkLarge(TopicWiring wiring, long bytes) {
        String common = wiring.settings().messageBytesMax() + ", a quarter of banyan.live.window, ";
        Optional<String> olderMember = wiring.streams().olderMember();
        String limit;
        if (bytes > wiring.settings().largeMessageBytesMax()) {
            limit = wiring.settings().largeMessageBytesMax()
                    + "; raise banyan.topic.message-limit on this node (up to 256 MiB)";
        } else if (olderMember.isPresent()) {
            limit = common + "while " + olderMember.get() + " runs Banyan 0.3.0; upgrade all members";
        } else if (wiring.durable()
                .filter(stores -> stores.storedCheck(wiring.topic()).getAsBoolean())
                .isPresent()) {
            limit = common + "on a durable topic; raise that setting on this node and on the stores";
        } else {
            return;
        }
        throw new OverlayException(
                Reason.TOO_LARGE,
                "cannot publish to topic " + wiring.topic() + ": the message has " + bytes + " bytes and the limit is "
                        + limit + ", or send a file");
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
