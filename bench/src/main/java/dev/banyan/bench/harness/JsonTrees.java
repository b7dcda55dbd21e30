package dev.banyan.bench.harness;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Conversions between objects and JSON trees. */
public final class JsonTrees {
    static final ObjectMapper MAPPER = JsonMapper.builder().build();

    private JsonTrees() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static JsonNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    public static <T> T as(JsonNode json, Class<T> type) {
        return MAPPER.convertValue(json, type);
    }

    /** Parses text, or throws a {@link BenchException} that quotes it. */
    public static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw new BenchException("expected JSON, but received: " + text, e);
        }
    }
}
