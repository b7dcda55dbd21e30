package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.core.Value;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Applies an application's codec, and converts its failures to an {@link OverlayException} that says which value failed. */
record ValueCodec<T>(TopicCodec<T> codec) {
    /** Returns the encoded value in a new array. */
    byte[] encode(T value, String valueDescription) {
        try {
            ByteBuffer encoded = codec.encode(value);
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (IOException | RuntimeException e) {
            throw new OverlayException(Reason.CODEC, valueDescription + " cannot be encoded: " + e.getMessage(), e);
        }
    }

    T decode(Value value, String valueDescription) {
        try {
            // Copy the bytes, because a codec may keep or modify them.
            return codec.decode(ByteBuffer.wrap(value.bytes().clone()));
        } catch (IOException | RuntimeException e) {
            throw new OverlayException(
                    Reason.CODEC,
                    valueDescription + " cannot be decoded: " + e.getMessage()
                            + "; check that all members use the same codec",
                    e);
        }
    }
}
