package dev.banyan.overlay;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The headers of a message: named text or binary values, in insertion order. Immutable.
 *
 * <p>A message has at most {@value #COUNT_MAX} headers with a total size of at most {@value #BYTES_MAX} bytes. The size of a header is
 * the length of its name in UTF-8, plus the length of its value, plus 6 bytes. Methods that add headers throw an
 * {@link IllegalArgumentException} if a limit is exceeded or a name is empty.
 */
public final class Headers {
    /** The maximum number of headers in a message. */
    public static final int COUNT_MAX = 256;
    /** The maximum total size of a message's headers, in bytes. */
    public static final int BYTES_MAX = 64 * 1024;
    /** No headers. */
    public static final Headers NONE = new Headers(new LinkedHashMap<>());

    private static final int HEADER_OVERHEAD_BYTES = 6;

    private final Map<String, byte[]> values;

    private Headers(Map<String, byte[]> values) {
        this.values = values;
    }

    /** Returns one header with a text value. */
    public static Headers of(String name, String value) {
        return NONE.with(name, value);
    }

    /**
     * Returns headers with these values.
     *
     * @param values the values by name; the arrays are not copied and must not be modified afterwards
     * @throws IllegalArgumentException if a name is empty, or a limit is exceeded
     */
    public static Headers of(Map<String, byte[]> values) {
        if (values.size() > COUNT_MAX) {
            throw new IllegalArgumentException(
                    "a message can have at most " + COUNT_MAX + " headers, was " + values.size());
        }
        long bytes = 0;
        for (Map.Entry<String, byte[]> value : values.entrySet()) {
            if (value.getKey().isEmpty()) {
                throw new IllegalArgumentException("a header must have a name");
            }
            bytes += HEADER_OVERHEAD_BYTES
                    + value.getKey().getBytes(StandardCharsets.UTF_8).length
                    + (long) value.getValue().length;
        }
        if (bytes > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the headers of a message can have at most " + BYTES_MAX + " bytes, was " + bytes);
        }
        return new Headers(new LinkedHashMap<>(values));
    }

    /** Returns a copy with this text header, which replaces any header of the same name. */
    public Headers with(String name, String value) {
        return with(name, value.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns a copy with this binary header, which replaces any header of the same name.
     *
     * @param value is not copied and must not be modified afterwards
     */
    public Headers with(String name, byte[] value) {
        Map<String, byte[]> copy = new LinkedHashMap<>(values);
        copy.put(name, value);
        return of(copy);
    }

    /** Returns whether there are no headers. */
    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** Returns the names, in insertion order. */
    public Set<String> names() {
        return Collections.unmodifiableSet(values.keySet());
    }

    /** Returns the value of a header, decoded as UTF-8; empty if there is no such header. */
    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name)).map(value -> new String(value, StandardCharsets.UTF_8));
    }

    /** Returns a copy of the value of a header; empty if there is no such header. */
    public Optional<byte[]> bytes(String name) {
        return Optional.ofNullable(values.get(name)).map(byte[]::clone);
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof Headers headers) || !values.keySet().equals(headers.values.keySet())) {
            return false;
        }
        return values.entrySet().stream()
                .allMatch(header -> Arrays.equals(header.getValue(), headers.values.get(header.getKey())));
    }

    @Override
    public int hashCode() {
        return values.keySet().hashCode();
    }

    @Override
    public String toString() {
        Map<String, String> texts = new LinkedHashMap<>();
        values.keySet().forEach(name -> texts.put(name, text(name).orElse("")));
        return texts.toString();
    }
}
