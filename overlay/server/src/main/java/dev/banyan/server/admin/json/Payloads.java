package dev.banyan.server.admin.json;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Converts application payloads, which are arbitrary bytes, to JSON strings. */
final class Payloads {
    private Payloads() {}

    /** Decodes the bytes as UTF-8; returns null if they are not valid UTF-8. */
    static @Nullable String utf8OrNull(byte[] value) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /** Decodes the bytes as UTF-8, or encodes them in base64 if they are not valid UTF-8. */
    static String textOrBase64(byte[] value) {
        String text = utf8OrNull(value);
        return text == null ? Base64.getEncoder().encodeToString(value) : text;
    }
}
