package dev.banyan.server.mirror.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import dev.banyan.tree.config.TextFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads and writes the TOML of container runtimes. Jackson is not used for writing, because it emits dotted keys
 * instead of table headers, and containerd takes the order of hosts from those headers.
 */
final class Toml {
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final TomlMapper MAPPER = new TomlMapper();

    private Toml() {}

    /** Returns the text of a file, or empty if it does not exist. */
    static Optional<String> readIfExists(Path file) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(TextFile.readVerbatim(in, FILE_BYTES_MAX));
        } catch (CharConversionException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /** @param file for the error message */
    static ObjectNode parse(Path file, String text) throws IOException {
        try {
            return MAPPER.readValue(text + "\n", ObjectNode.class);
        } catch (JsonProcessingException e) {
            throw new IOException(file + " is not valid TOML: " + e.getOriginalMessage(), e);
        }
    }

    static String quoted(Object text) {
        return TextNode.valueOf(text.toString()).toString();
    }

    static String array(List<?> texts) {
        return texts.stream().map(Toml::quoted).collect(Collectors.joining(", ", "[", "]"));
    }

    /** Returns one line for each key of a table. */
    static String keyValueLines(JsonNode table, String indent) {
        return table.properties().stream()
                .map(entry -> indent + formatKeyValue(entry) + "\n")
                .collect(Collectors.joining());
    }

    private static String formatKeyValue(Map.Entry<String, JsonNode> entry) {
        String key = entry.getKey();
        return (key.matches("[\\w-]+") ? key : quoted(key)) + " = " + formatValue(entry.getValue());
    }

    static String formatValue(JsonNode value) {
        if (value.isObject()) {
            return value.properties().stream().map(Toml::formatKeyValue).collect(Collectors.joining(", ", "{ ", " }"));
        }
        return value.isArray()
                ? value.valueStream().map(Toml::formatValue).collect(Collectors.joining(", ", "[", "]"))
                : value.toString();
    }
}
