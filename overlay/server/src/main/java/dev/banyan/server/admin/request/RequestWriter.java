package dev.banyan.server.admin.request;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes {@link RequestBody} records. Avoids Jackson's serializers, which would slow the CLI's start-up. */
public final class RequestWriter {
    private static final JsonFactory JSON = new JsonFactory();

    private RequestWriter() {}

    /** Returns one line of JSON, with fields in declared order. Inlines nested records and omits absent fields. */
    public static String write(Record request) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            writeValue(out, request);
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot be written as JSON: " + request.getClass(), e);
        }
        return text.toString();
    }

    private static void writeFields(JsonGenerator out, Record fields) throws IOException, ReflectiveOperationException {
        for (RecordComponent component : fields.getClass().getRecordComponents()) {
            Object declared = component.getAccessor().invoke(fields);
            Object value = declared instanceof Optional<?> optional ? optional.orElse(null) : declared;
            if (value instanceof StrategyFields group) {
                writeEntries(out, group.values());
            } else if (value instanceof Record group) {
                writeFields(out, group);
            } else if (value != null) {
                out.writeFieldName(component.getName());
                writeValue(out, value);
            }
        }
    }

    private static void writeEntries(JsonGenerator out, Map<?, ?> map) throws IOException {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.writeObjectField(entry.getKey().toString(), entry.getValue());
        }
    }

    private static void writeValue(JsonGenerator out, Object value) throws IOException, ReflectiveOperationException {
        switch (value) {
            case Record fields -> {
                out.writeStartObject();
                writeFields(out, fields);
                out.writeEndObject();
            }
            case List<?> list -> {
                out.writeStartArray();
                for (Object element : list) {
                    writeValue(out, element);
                }
                out.writeEndArray();
            }
            case Map<?, ?> map -> {
                out.writeStartObject();
                writeEntries(out, map);
                out.writeEndObject();
            }
            case null, default -> out.writeObject(value);
        }
    }
}
