package dev.banyan.server.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;

/** Reads and writes JSON. Output is one line, with the components of a record in declaration order. */
public final class Json {
    /** Ignores unknown fields, because newer nodes may send additional ones. */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private Json() {}

    /** Serializes a record, list or ordered map as one line. */
    public static String line(Object result) {
        try {
            return MAPPER.writeValueAsString(result);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("cannot be written as JSON: " + result.getClass(), e);
        }
    }

    /**
     * Parses a record.
     *
     * @throws JsonProcessingException if the JSON is malformed or does not match the type
     */
    public static <T> T read(String json, Class<T> type) throws JsonProcessingException {
        T read = MAPPER.readValue(json, type);
        if (read == null) {
            throw MismatchedInputException.from(null, type, "null instead of " + type.getSimpleName());
        }
        return read;
    }
}
