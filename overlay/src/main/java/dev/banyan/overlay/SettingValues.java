package dev.banyan.overlay;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigMemorySize;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.lang.reflect.Array;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts the values that {@link OverlaySettings#with} accepts to those of the configuration library. */
final class SettingValues {
    /** Bounds the recursion, in case a collection contains itself. */
    private static final int DEPTH_MAX = 32;

    private static final List<Class<?>> UNCONVERTED_TYPES =
            List.of(Boolean.class, Number.class, ConfigValue.class, ConfigMemorySize.class);
    private static final List<Class<?>> TO_STRING_TYPES =
            List.of(CharSequence.class, Character.class, File.class, URI.class, URL.class, UUID.class);

    private final String key;

    private SettingValues(String key) {
        this.key = key;
    }

    /** @throws ConfigException naming the key, if the value has no equivalent in a configuration */
    static @Nullable Object convert(String key, @Nullable Object value) {
        return new SettingValues(key).convert(value, 0);
    }

    private @Nullable Object convert(@Nullable Object value, int depth) {
        if (value == null || UNCONVERTED_TYPES.stream().anyMatch(type -> type.isInstance(value))) {
            return value;
        }
        if (depth > DEPTH_MAX) {
            throw invalidValue("the value is nested more than " + DEPTH_MAX + " levels deep, or contains itself");
        }
        if (value instanceof Config config) {
            return config.root();
        }
        if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> section = new LinkedHashMap<>();
            map.forEach(
                    (name, entry) -> section.put(String.valueOf(convert(name, depth + 1)), convert(entry, depth + 1)));
            return section;
        }
        if (value.getClass().isArray()) {
            return convertElements(
                    IntStream.range(0, Array.getLength(value))
                            .mapToObj(i -> Array.get(value, i))
                            .toList(),
                    depth);
        }
        // A Path is also an Iterable, but must become one string.
        return value instanceof Iterable<?> elements && !(value instanceof Path)
                ? convertElements(elements, depth)
                : convertToString(value);
    }

    private List<@Nullable Object> convertElements(Iterable<?> elements, int depth) {
        List<@Nullable Object> list = new ArrayList<>();
        elements.forEach(element -> list.add(convert(element, depth + 1)));
        return list;
    }

    private String convertToString(Object value) {
        if (TO_STRING_TYPES.stream().anyMatch(type -> type.isInstance(value))) {
            return value.toString();
        }
        if (value instanceof Path path) {
            if (!path.getFileSystem().equals(FileSystems.getDefault())) {
                throw invalidValue("must be a path of the default file system, was " + path.toUri());
            }
            return path.toString();
        }
        if (value instanceof Duration duration) {
            return formatDuration(duration);
        }
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        if (value instanceof InetAddress address) {
            return address.getHostAddress();
        }
        if (value instanceof InetSocketAddress address) {
            String host = address.getHostString();
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
        }
        throw invalidValue("a " + value.getClass().getName()
                + " cannot be a setting; pass a String, Number, Boolean, Duration or Path, or a List or Map of these");
    }

    /** Formats with a unit, which settings require; the configuration library would store a bare number of milliseconds. */
    private String formatDuration(Duration duration) {
        try {
            return duration.toNanos() + "ns";
        } catch (ArithmeticException e) {
            throw invalidValue("must be a duration below 292 years, was " + duration.toDays() + " days");
        }
    }

    private ConfigException invalidValue(String reason) {
        return new ConfigException.Generic(key + ": " + reason);
    }
}
