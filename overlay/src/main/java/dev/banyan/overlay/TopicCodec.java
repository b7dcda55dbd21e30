package dev.banyan.overlay;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Converts the values of a topic, state table or query to bytes and back. Implementations must be thread-safe.
 *
 * @param <T> the type of the values
 */
public interface TopicCodec<T> {
    /**
     * Encodes a value.
     *
     * @return a buffer with the bytes between its position and its limit. Banyan copies them before the value counts as
     *     published, and does not modify them
     * @throws IOException if the value cannot be encoded. The value is then not published; a runtime exception has the
     *     same effect
     */
    ByteBuffer encode(T value) throws IOException;

    /**
     * Decodes a value.
     *
     * @param bytes a buffer with the bytes between its position and its limit. Its backing array also contains other
     *     data, so respect {@link ByteBuffer#arrayOffset}. The memory is reused after this call, so copy any bytes that
     *     the value retains
     * @throws IOException if the bytes are not a valid value; a runtime exception has the same effect. See
     *     {@link Topic#subscribe(SubscribeOptions)} and {@link Topic#listen} for the consequences
     */
    T decode(ByteBuffer bytes) throws IOException;

    /** Returns a codec that passes byte arrays through unchanged. */
    static TopicCodec<byte[]> bytes() {
        return PlainCodecs.BYTES;
    }

    /** Returns a codec for strings in UTF-8. */
    static TopicCodec<String> text() {
        return PlainCodecs.TEXT;
    }

    /**
     * Returns a JSON codec that uses Jackson with the modules on the class path. Dates and times are written as
     * strings. Unknown properties are ignored, so publishers may be newer than subscribers.
     */
    static <T> TopicCodec<T> json(Class<T> type) {
        return JacksonCodec.json(type);
    }

    /** Like {@link #json(Class)}, for a generic type such as {@code new TypeReference<List<Price>>() {}}. */
    static <T> TopicCodec<T> json(TypeReference<T> type) {
        return JacksonCodec.json(type.getType());
    }

    /** Returns a codec that uses the application's mapper, with its format, its modules and its current settings. */
    static <T> TopicCodec<T> json(ObjectMapper mapper, Class<T> type) {
        return JacksonCodec.of(mapper, type);
    }

    /** Like {@link #json(ObjectMapper, Class)}, for a generic type. */
    static <T> TopicCodec<T> json(ObjectMapper mapper, TypeReference<T> type) {
        return JacksonCodec.of(mapper, type.getType());
    }

    /** Like {@link #json(Class)}, but encodes as CBOR, which is more compact. */
    static <T> TopicCodec<T> cbor(Class<T> type) {
        return JacksonCodec.cbor(type);
    }

    /** Like {@link #cbor(Class)}, for a generic type. */
    static <T> TopicCodec<T> cbor(TypeReference<T> type) {
        return JacksonCodec.cbor(type.getType());
    }
}
