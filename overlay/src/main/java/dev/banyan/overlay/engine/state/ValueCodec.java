package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.core.Value;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Makes what members tell each other of an application's values, and the other way round, with the codec of the application. */
final class ValueCodec<T> {
    private final TopicCodec<T> codec;

    ValueCodec(TopicCodec<T> codec) {
        this.codec = codec;
    }

    /**
     * The value as bytes that nobody else has.
     *
     * @param what names it in errors
     * @throws OverlayException if the codec does not take it
     */
    byte[] encode(T value, String what) {
        try {
            ByteBuffer encoded = codec.encode(value);
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (IOException | RuntimeException e) {
            throw new OverlayException(what + " cannot be encoded: " + e.getMessage(), e);
        }
    }

    /**
     * What another member has encoded.
     *
     * @param what names it in errors
     * @throws OverlayException if the codec cannot read it
     */
    T decode(Value value, String what) {
        try {
            // A codec may keep what it reads, or change it.
            return codec.decode(ByteBuffer.wrap(value.bytes().clone()));
        } catch (IOException | RuntimeException e) {
            throw new OverlayException(
                    what + " cannot be decoded: " + e.getMessage() + "; check that all members use the same codec", e);
        }
    }
}
