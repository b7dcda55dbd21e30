package dev.banyan.overlay.base.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads and writes files that hold a JSON value and its {@link Checksum}. The caller decides how to respond to damage. Blocking. */
public final class JsonFile {
    /** A lazy holder, so that {@link #readJson} and {@link #writeJson} do not initialize Jackson. */
    private static final class Lenient {
        static final ObjectMapper MAPPER = JsonMapper.builder()
                .addModule(new Jdk8Module())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    private JsonFile() {}

    /** Returns the verified JSON text, for a caller that has its own codec. */
    public static byte[] readJson(Path file) throws IOException {
        return Checksum.verifyAndStrip(Files.readAllBytes(file));
    }

    /** Reads a value, and ignores unknown fields. */
    public static <T> T read(Path file, Class<T> type) throws IOException {
        return requireValue(Lenient.MAPPER.readValue(readJson(file), type), file);
    }

    /** Reads an object whose field {@code format} must equal the argument. A JSON value that is not an object counts as damage. */
    public static <T> T read(Path file, Class<T> type, int format) throws IOException {
        JsonNode tree = read(file, JsonNode.class);
        return tree.isObject()
                ? convertTree(tree, type, format)
                : requireValue(Lenient.MAPPER.treeToValue(tree, type), file);
    }

    /** Converts a JSON tree after checking its field {@code format}, so that a newer format is not mistaken for damage. */
    public static <T> T convertTree(JsonNode tree, Class<T> type, int format) throws IOException {
        int found = tree.path("format").asInt();
        if (found != format) {
            throw new IOException("unsupported format " + found + ", expected " + format);
        }
        return Lenient.MAPPER.treeToValue(tree, type);
    }

    private static <T> T requireValue(@Nullable T value, Path file) throws IOException {
        if (value == null) {
            throw new JsonMappingException(null, file + " does not contain a JSON object");
        }
        return value;
    }

    /** Whether {@link #read} has failed because of damage, rather than an I/O error or a newer format. */
    public static boolean isDamage(IOException failure) {
        return failure instanceof Checksum.MismatchException
                || failure instanceof JsonProcessingException
                || failure instanceof CharConversionException;
    }

    /** Replaces the file atomically and durably. */
    public static void write(Path file, Object value) throws IOException {
        writeJson(AtomicFile.at(file), Lenient.MAPPER.writeValueAsBytes(value));
    }

    /** As {@link #write(Path, Object)}, but opens files through {@code opener}. */
    public static void write(Path file, Object value, AtomicFile.Opener opener) throws IOException {
        writeJson(AtomicFile.at(file, opener), Lenient.MAPPER.writeValueAsBytes(value));
    }

    /** As {@link #write(Path, Object)}, for a caller that has its own codec. */
    public static void writeJson(AtomicFile file, byte[] json) throws IOException {
        file.write(Checksum.append(json));
    }
}
