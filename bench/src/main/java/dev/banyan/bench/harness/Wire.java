package dev.banyan.bench.harness;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Base64;

/**
 * Encodes the messages between a benchmark and its workers as single lines, with Java serialization. This is safe
 * because both ends have the same class path, and only they can write to the pipes. Paths, and records that are not
 * serializable, travel as JSON.
 */
final class Wire {
    /** Distinguishes a message from what the JVM and its agents, such as a profiler, print to standard output. */
    static final String PREFIX = "message ";

    /** The response to a request that threw an exception. */
    record Failure(String message) implements Serializable {}

    private record AsJson(Class<?> type, String json) implements Serializable {
        private Object readResolve() {
            return JsonTrees.as(JsonTrees.parse(json), type);
        }
    }

    private Wire() {}

    static String encode(Object message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new JsonFallbackStream(bytes)) {
            out.writeObject(message);
        }
        return PREFIX + Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    static Object decode(String line) throws IOException, ClassNotFoundException {
        byte[] bytes = Base64.getDecoder().decode(line.substring(PREFIX.length()));
        return new ObjectInputStream(new ByteArrayInputStream(bytes)).readObject();
    }

    private static final class JsonFallbackStream extends ObjectOutputStream {
        JsonFallbackStream(OutputStream out) throws IOException {
            super(out);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object value) throws IOException {
            if (value instanceof Serializable || !(value instanceof Record || value instanceof Path)) {
                return value;
            }
            return new AsJson(
                    value instanceof Path ? Path.class : value.getClass(), JsonTrees.MAPPER.writeValueAsString(value));
        }
    }
}
