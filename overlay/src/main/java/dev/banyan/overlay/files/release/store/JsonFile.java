package dev.banyan.overlay.files.release.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads and writes the metadata files of versions: a JSON value and its {@link Checksum}. Unknown fields are ignored. Blocking. */
public final class JsonFile {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private JsonFile() {}

    public static <T> T read(Path file, Class<T> type) throws IOException {
        return present(MAPPER.readValue(Checksum.verify(Files.readAllBytes(file)), type), file);
    }

    /** Reads an object with the field {@code format}. That is checked first, so that a later format is not mistaken for damage. */
    public static <T> T read(Path file, Class<T> type, int format) throws IOException {
        JsonNode tree = read(file, JsonNode.class);
        int found = tree.path("format").asInt();
        if (tree.isObject() && found != format) {
            throw new IOException("unsupported format " + found + ", expected " + format);
        }
        return present(MAPPER.treeToValue(tree, type), file);
    }

    private static <T> T present(@Nullable T value, Path file) throws IOException {
        if (value == null) {
            throw new IOException(file + " does not contain a JSON object");
        }
        return value;
    }

    /** Whether {@link #read} has failed because of damage, rather than an I/O error or a later format. */
    public static boolean isDamage(IOException failure) {
        return failure instanceof Checksum.MismatchException
                || failure instanceof JsonProcessingException
                || failure instanceof CharConversionException;
    }

    /** Replaces the file atomically and durably. */
    public static void write(Path file, Object value) throws IOException {
        write(file, value, FileOpener.SYSTEM);
    }

    /** As {@link #write(Path, Object)}, with another opener. */
    public static void write(Path file, Object value, FileOpener opener) throws IOException {
        AtomicFile.at(file, opener).write(Checksum.append(MAPPER.writeValueAsBytes(value)));
    }
}
