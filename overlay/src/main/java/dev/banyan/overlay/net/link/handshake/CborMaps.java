package dev.banyan.overlay.net.link.handshake;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.banyan.overlay.net.link.frame.FrameRules;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the CBOR of handshake messages into maps, lists, strings and numbers, and encodes such values as CBOR. It
 * avoids the start-up cost of Jackson's data binding. Thread-safe.
 */
final class CborMaps {
    private static final CBORFactory FACTORY = CBORFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(FrameRules.REFUSED_LIMIT)
                    .maxNestingDepth(8)
                    .maxStringLength(2048)
                    .maxNameLength(64)
                    .maxNumberLength(32)
                    .maxTokenCount(1000)
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private CborMaps() {}

    static byte[] encode(Map<String, Object> map) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            write(out, map);
        } catch (IOException e) {
            throw new IllegalStateException("cannot encode " + map, e);
        }
        return bytes.toByteArray();
    }

    private static void write(JsonGenerator out, Object value) throws IOException {
        switch (value) {
            case Map<?, ?> map -> {
                out.writeStartObject(map, map.size());
                for (Map.Entry<?, ?> field : map.entrySet()) {
                    out.writeFieldName(field.getKey().toString());
                    write(out, field.getValue());
                }
                out.writeEndObject();
            }
            case List<?> list -> {
                out.writeStartArray(list, list.size());
                for (Object element : list) {
                    write(out, element);
                }
                out.writeEndArray();
            }
            case Number number -> out.writeNumber(number.longValue());
            case null, default -> out.writeString((String) value);
        }
    }

    /**
     * Decodes one value.
     *
     * @return a {@link Map}, {@link List}, {@link String} or {@link Long}; for any other value, its {@link JsonToken}
     */
    static Object decode(byte[] bytes) throws IOException {
        FACTORY.streamReadConstraints().validateDocumentLength(bytes.length);
        try (JsonParser in = FACTORY.createParser(bytes)) {
            Object value = read(in, in.nextToken());
            if (in.nextToken() != null) {
                throw new IOException("trailing bytes");
            }
            return value;
        }
    }

    private static Object read(JsonParser in, @Nullable JsonToken token) throws IOException {
        if (token == null) {
            throw new IOException("unexpected end of input");
        }
        return switch (token) {
            case START_OBJECT -> {
                Map<String, Object> map = new HashMap<>();
                for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                    map.put(name, read(in, in.nextToken()));
                }
                yield map;
            }
            case START_ARRAY -> {
                List<Object> list = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    list.add(read(in, in.currentToken()));
                }
                yield list;
            }
            case VALUE_STRING -> in.getText();
            case VALUE_NUMBER_INT ->
                in.getNumberType() == JsonParser.NumberType.BIG_INTEGER ? token : (Object) in.getLongValue();
            default -> token;
        };
    }
}
