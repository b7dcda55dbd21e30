package dev.banyan.server.admin.request;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.banyan.overlay.deploy.RolloutOption;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads {@link RequestBody} records. Unlike Jackson's data binding, it rejects nulls, coerces no types, and detects unknown
 * fields even if the record has nested records, whose fields are flattened into the same JSON object. Thread-safe.
 */
public final class RequestReader {
    /** More than any request needs. Each distinct name costs far more time than a value. */
    private static final int FIELDS_MAX = 4096;

    private static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Only counts tokens, so it keeps no table of field names, which is slow when all names differ. */
    private static final JsonFactory COUNTER = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .build();

    /** The reflection results for each record type. Cached, because one request can hold thousands of records. */
    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return Shape.of(type);
        }
    };

    private record Shape(Constructor<?> constructor, List<RecordComponent> components, Set<String> jsonFieldNames) {
        static Shape of(Class<?> type) {
            List<RecordComponent> components = List.of(type.getRecordComponents());
            Set<String> jsonFieldNames = new HashSet<>();
            for (RecordComponent component : components) {
                jsonFieldNames.addAll(
                        component.getType().isRecord()
                                ? of(component.getType()).jsonFieldNames()
                                : Set.of(component.getName()));
            }
            if (type == StrategyFields.class) {
                jsonFieldNames = Stream.of(RolloutOption.values())
                        .map(option -> option.field)
                        .collect(Collectors.toSet());
            }
            Class<?>[] types = components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
            try {
                return new Shape(type.getConstructor(types), components, jsonFieldNames);
            } catch (NoSuchMethodException e) {
                throw new IllegalArgumentException("not a public record: " + type, e);
            }
        }
    }

    private final Class<? extends Record> requestType;

    private RequestReader(Class<? extends Record> requestType) {
        this.requestType = requestType;
    }

    /**
     * Parses a body. Checks only the names and types of its fields; the caller must validate their values.
     *
     * @throws BadRequestException if it is not a JSON object, or a field is unknown, missing or of the wrong type
     */
    public static <T extends Record> T read(byte[] body, Class<T> type) {
        RequestReader reader = new RequestReader(type);
        return type.cast(reader.readObject("the body", reader.parse(body), type));
    }

    /** Throws a {@link BadRequestException} unless the body is absent or an empty object. */
    public static void requireEmpty(byte[] body) {
        if (!new RequestReader(EmptyRequest.class).parse(body).isEmpty()) {
            throw invalid(EmptyRequest.class, "the body must be empty");
        }
    }

    /** Returns an error that ends with the usage of the request. */
    static BadRequestException invalid(Class<? extends Record> requestType, String problem) {
        return new BadRequestException(
                problem + "; " + requestType.getAnnotation(RequestBody.class).usage());
    }

    private JsonNode parse(byte[] body) {
        if (body.length == 0) {
            if (!requestType.getAnnotation(RequestBody.class).optional()) {
                throw invalid(requestType, "the request has no body");
            }
            return MAPPER.createObjectNode();
        }
        try {
            checkLimits(body);
            JsonNode tree = MAPPER.readTree(body);
            if (!tree.isObject()) {
                throw invalid(requestType, "the body is not a JSON object");
            }
            return tree;
        } catch (JsonProcessingException e) {
            String cause = e.getOriginalMessage().lines().findFirst().orElse("it is malformed");
            throw invalid(requestType, "the body is not JSON: " + cause);
        } catch (IOException e) {
            throw invalid(requestType, "the body is not JSON: invalid UTF-8");
        }
    }

    /** Scans the body without keeping anything, because its tree can be 50 times as large. */
    private void checkLimits(byte[] body) throws IOException {
        RequestBody limits = requestType.getAnnotation(RequestBody.class);
        try (JsonParser parser = COUNTER.createParser(body)) {
            int valueCount = 0;
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                JsonStreamContext parent = parser.getParsingContext();
                if (parent.inArray() && parent.getEntryCount() > limits.elementsMax()) {
                    throw invalid(
                            requestType,
                            "a list has more than " + limits.elementsMax() + " elements; split the request");
                }
                if (parent.inObject() && parent.getEntryCount() > FIELDS_MAX) {
                    throw invalid(requestType, "an object has more than " + FIELDS_MAX + " fields");
                }
                if ((token.isScalarValue() || token.isStructStart()) && ++valueCount > limits.valuesMax()) {
                    throw invalid(
                            requestType,
                            "the body has more than " + limits.valuesMax() + " JSON values; split the request");
                }
            }
        }
    }

    private Object readObject(String subject, JsonNode object, Class<?> type) {
        Shape shape = SHAPES.get(type);
        object.fieldNames().forEachRemaining(name -> {
            if (!shape.jsonFieldNames().contains(name)) {
                throw invalid(requestType, subject + " has an unknown field " + BadRequestException.quoted(name));
            }
        });
        return bind(object, shape);
    }

    private Object bind(JsonNode object, Shape shape) {
        Object[] values = shape.components().stream()
                .map(component -> readComponent(object, component))
                .toArray();
        try {
            return shape.constructor().newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + shape.constructor(), e);
        }
    }

    private Object readComponent(JsonNode object, RecordComponent component) {
        Class<?> type = component.getType();
        JsonNode value = object.get(component.getName());
        if (type == StrategyFields.class) {
            return new StrategyFields(Stream.of(RolloutOption.values())
                    .filter(option -> object.has(option.field))
                    .collect(Collectors.toMap(
                            option -> option.field,
                            option ->
                                    readValue(option.field, object.get(option.field), StrategyFields.typeOf(option)))));
        } else if (type.isRecord()) {
            return bind(object, SHAPES.get(type));
        } else if (value != null) {
            return readValue(component.getName(), value, component.getGenericType());
        } else if (type == Optional.class) {
            return Optional.empty();
        } else if (type == List.class) {
            return List.of();
        } else if (type == boolean.class) {
            return false;
        }
        throw invalid(requestType, "the body has no field '" + component.getName() + "'");
    }

    private Object readValue(String field, JsonNode value, Type type) {
        if (type instanceof ParameterizedType generic) {
            Type element = generic.getActualTypeArguments()[0];
            if (generic.getRawType().equals(Optional.class)) {
                return Optional.of(readValue(field, value, element));
            }
            return generic.getRawType().equals(List.class)
                    ? readList(field, value, (Class<?>) element)
                    : readHeaders(field, value);
        } else if (type.equals(String.class)) {
            require(value.isTextual(), field, "a string");
            return value.textValue();
        } else if (type.equals(boolean.class) || type.equals(Boolean.class)) {
            require(value.isBoolean(), field, "true or false");
            return value.booleanValue();
        } else if (type.equals(Integer.class)) {
            requireInteger(value.isInt(), field, value);
            return value.intValue();
        } else if (type.equals(Long.class)) {
            requireInteger(value.canConvertToExactIntegral(), field, value);
            return value.longValue();
        } else if (type.equals(Object.class)) {
            return value.isNull() ? value : MAPPER.convertValue(value, Object.class);
        }
        throw new IllegalArgumentException("the field '" + field + "' has the unsupported type " + type);
    }

    private List<?> readList(String field, JsonNode list, Class<?> element) {
        if (element.isRecord()) {
            require(list.isArray() && list.valueStream().allMatch(JsonNode::isObject), field, "a list of objects");
            String subject = "an element of '" + field + "'";
            return list.valueStream()
                    .map(value -> readObject(subject, value, element))
                    .toList();
        }
        require(list.isArray() && list.valueStream().allMatch(JsonNode::isTextual), field, "a list of strings");
        return list.valueStream().map(JsonNode::textValue).toList();
    }

    private Map<String, String> readHeaders(String field, JsonNode object) {
        require(object.isObject(), field, "an object");
        Map<String, String> headers = new HashMap<>();
        object.forEachEntry((name, value) -> {
            if (!value.isTextual()) {
                throw invalid(requestType, "the header " + BadRequestException.quoted(name) + " must be a string");
            }
            headers.put(name, value.textValue());
        });
        return headers;
    }

    private void requireInteger(boolean valid, String field, JsonNode value) {
        require(valid, field, "an integer, was " + BadRequestException.quoted(value.toString()));
    }

    private void require(boolean valid, String field, String expected) {
        if (!valid) {
            throw invalid(requestType, "the field '" + field + "' must be " + expected);
        }
    }
}
