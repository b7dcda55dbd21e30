package dev.banyan.tree.actor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.banyan.tree.actor.RecordLayout.Shape;
import dev.banyan.tree.protocol.TreeMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the messages of a {@link MessageSchema} as CBOR, with hard limits on what is read. It uses only Jackson's
 * streaming API, because initializing data binding takes a fifth of a node's startup time. Thread-safe.
 *
 * @param <T> the common type of the messages
 */
public final class CborCodec<T> {
    private static final int TEXT_LIMIT = 1024;
    private static final int DEPTH_LIMIT = 16;

    private final Class<T> type;
    private final Predicate<Class<?>> isMap;
    private final CBORFactory factory;
    private final Map<Class<?>, String> wireNames = new HashMap<>();
    private final Map<String, Class<?>> typesByWireName = new HashMap<>();
    private final Map<Class<?>, MessageSchema.Substitute<?, ?>> substitutes = new HashMap<>();

    /**
     * Creates a codec.
     *
     * @param type the type of the messages: a sealed interface whose records the schema lists, or a record
     * @param messageBytesMax the maximum size of a message to decode; longer messages are rejected
     */
    public CborCodec(Class<T> type, MessageSchema schema, int messageBytesMax) {
        this(type, schema, messageBytesMax, _ -> false);
    }

    /** @param isMap selects the records that are encoded as maps from component names to values, instead of arrays */
    CborCodec(Class<T> type, MessageSchema schema, int messageBytesMax, Predicate<Class<?>> isMap) {
        this.type = type;
        this.isMap = isMap;
        this.factory = CBORFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxDocumentLength(messageBytesMax)
                        .maxStringLength(TEXT_LIMIT)
                        .maxNestingDepth(DEPTH_LIMIT)
                        .build())
                .build();
        for (MessageSchema.Kind kind : schema.kinds()) {
            wireNames.put(kind.type(), kind.name());
            typesByWireName.put(kind.name(), kind.type());
        }
        for (MessageSchema.Substitute<?, ?> substitute : schema.substitutes()) {
            substitutes.put(substitute.type(), substitute);
        }
    }

    /** Returns a codec of tree messages. */
    public static CborCodec<TreeMessage> ofTreeMessages(int messageBytesMax) {
        return new CborCodec<>(TreeMessage.class, TreeSchema.SCHEMA, messageBytesMax);
    }

    /** Encodes a message. */
    public byte[] encode(T message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = factory.createGenerator(bytes)) {
            write(out, message);
        } catch (IOException e) {
            throw new IllegalStateException(type.getSimpleName() + " cannot be encoded: " + message, e);
        }
        return bytes.toByteArray();
    }

    private void write(JsonGenerator out, Object value) throws IOException {
        switch (value) {
            case Long _, Integer _ -> out.writeNumber(((Number) value).longValue());
            case String text -> out.writeString(text);
            case Float number -> out.writeNumber(number);
            case Boolean flag -> out.writeBoolean(flag);
            case byte[] bytes -> out.writeBinary(bytes);
            case Enum<?> constant -> out.writeString(constant.name());
            case Optional<?> optional -> {
                if (optional.isPresent()) {
                    write(out, optional.get());
                } else {
                    out.writeNull();
                }
            }
            case List<?> list -> {
                out.writeStartArray(list, list.size());
                for (Object element : list) {
                    write(out, element);
                }
                out.writeEndArray();
            }
            default -> {
                for (MessageSchema.Substitute<?, ?> substitute : substitutes.values()) {
                    if (substitute.type().isInstance(value)) {
                        write(out, substitute.convertToWire(value));
                        return;
                    }
                }
                if (isMap.test(value.getClass())) {
                    writeMap(out, value);
                } else {
                    writeRecord(out, value);
                }
            }
        }
    }

    private void writeMap(JsonGenerator out, Object record) throws IOException {
        RecordLayout layout = RecordLayout.of(record.getClass());
        out.writeStartObject();
        for (int i = 0; i < layout.componentCount(); i++) {
            out.writeFieldName(layout.fieldName(i));
            write(out, layout.componentValue(record, i));
        }
        out.writeEndObject();
    }

    private void writeRecord(JsonGenerator out, Object record) throws IOException {
        String name = wireNames.get(record.getClass());
        if (name != null) {
            out.writeStartArray();
            out.writeString(name);
        }
        RecordLayout layout = RecordLayout.of(record.getClass());
        out.writeStartArray();
        for (int i = 0; i < layout.componentCount(); i++) {
            write(out, layout.componentValue(record, i));
        }
        out.writeEndArray();
        if (name != null) {
            out.writeEndArray();
        }
    }

    /**
     * Decodes a message. Unknown components of a record are skipped; missing ones must be optional.
     *
     * @throws UnknownKindException if the message, or a value in it, has a wire name that the schema does not list for
     *     the expected type
     * @throws IOException if the bytes are not a valid message
     */
    public T decode(byte[] bytes) throws IOException {
        return decode(bytes, type);
    }

    /** As {@link #decode(byte[])}, for a message whose exact type is known. */
    T decode(byte[] bytes, Class<? extends T> expected) throws IOException {
        factory.streamReadConstraints().validateDocumentLength(bytes.length);
        try (JsonParser in = factory.createParser(bytes)) {
            in.nextToken();
            T message = expected.cast(read(in, new Shape(expected, null)));
            require(in.nextToken() == null, in, "the end of the message");
            return message;
        } catch (RuntimeException e) {
            throw new IOException("not a " + expected.getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    /** Reads the value that starts at the current token. */
    private Object read(JsonParser in, Shape shape) throws IOException {
        Class<?> declared = shape.type();
        MessageSchema.Substitute<?, ?> substitute = substitutes.get(declared);
        if (substitute != null) {
            return substitute.convertFromWire(read(in, new Shape(substitute.wireType(), null)));
        }
        Shape element = shape.element();
        if (element != null && declared == Optional.class) {
            return in.hasToken(JsonToken.VALUE_NULL) ? Optional.empty() : Optional.of(read(in, element));
        }
        if (isMap.test(declared)) {
            require(in.hasToken(JsonToken.START_OBJECT), in, declared.getSimpleName());
            return readRecord(in, declared);
        }
        if (!in.hasToken(JsonToken.START_ARRAY)) {
            return readScalar(in, declared);
        }
        if (element != null) {
            List<Object> list = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                list.add(read(in, element));
            }
            return list;
        }
        if (declared.isInterface() || wireNames.containsKey(declared)) {
            return readTaggedRecord(in, declared);
        }
        if (!declared.isRecord()) {
            throw unexpected(in, declared.getSimpleName());
        }
        return readRecord(in, declared);
    }

    private static Object readScalar(JsonParser in, Class<?> declared) throws IOException {
        JsonToken token = in.currentToken();
        if (token == JsonToken.VALUE_NUMBER_INT && (declared == long.class || declared == Long.class)) {
            return in.getLongValue();
        } else if (token == JsonToken.VALUE_NUMBER_INT && (declared == int.class || declared == Integer.class)) {
            return in.getIntValue();
        } else if (token != null && token.isNumeric() && (declared == float.class || declared == Float.class)) {
            return in.getFloatValue();
        } else if (token != null && token.isBoolean() && (declared == boolean.class || declared == Boolean.class)) {
            return in.getBooleanValue();
        } else if (token == JsonToken.VALUE_STRING && declared == String.class) {
            return in.getText();
        } else if (token == JsonToken.VALUE_STRING && declared.isEnum()) {
            for (Object constant : declared.getEnumConstants()) {
                if (((Enum<?>) constant).name().equals(in.getText())) {
                    return constant;
                }
            }
        } else if (declared == byte[].class
                && (token == JsonToken.VALUE_EMBEDDED_OBJECT || token == JsonToken.VALUE_STRING)) {
            return in.getBinaryValue();
        }
        throw unexpected(in, declared.getSimpleName());
    }

    /** Reads a record that is tagged with its wire name: {@code [name, [components]]}. */
    private Object readTaggedRecord(JsonParser in, Class<?> declared) throws IOException {
        require(in.nextToken() == JsonToken.VALUE_STRING, in, "the name of a kind");
        String name = in.getText();
        Class<?> kind = typesByWireName.get(name);
        if (kind == null || !declared.isAssignableFrom(kind)) {
            throw new UnknownKindException(name);
        }
        require(in.nextToken() == JsonToken.START_ARRAY, in, "the components of a message");
        Object record = readRecord(in, kind);
        require(in.nextToken() == JsonToken.END_ARRAY, in, "the end of a message");
        return record;
    }

    private Object readRecord(JsonParser in, Class<?> declared) throws IOException {
        RecordLayout layout = RecordLayout.of(declared);
        @Nullable Object[] components = new @Nullable Object[layout.componentCount()];
        JsonToken end = in.hasToken(JsonToken.START_OBJECT) ? JsonToken.END_OBJECT : JsonToken.END_ARRAY;
        for (int position = 0; in.nextToken() != end; position++) {
            int index = position;
            if (in.hasToken(JsonToken.FIELD_NAME)) {
                index = layout.indexOf(in.currentName());
                in.nextToken();
            }
            require(in.hasCurrentToken(), in, "the end of a record");
            if (index < components.length && !in.hasToken(JsonToken.VALUE_NULL)) {
                components[index] = read(in, layout.shape(index));
            } else {
                in.skipChildren();
            }
        }
        for (int i = 0; i < components.length; i++) {
            if (components[i] == null) {
                if (layout.shape(i).type() != Optional.class) {
                    throw new IOException(layout.componentName(i) + " is missing");
                }
                components[i] = Optional.empty();
            }
        }
        return layout.create(components);
    }

    private static void require(boolean found, JsonParser in, String expected) throws IOException {
        if (!found) {
            throw unexpected(in, expected);
        }
    }

    private static IOException unexpected(JsonParser in, String expected) {
        return new IOException("expected " + expected + ", found " + in.currentToken());
    }
}
