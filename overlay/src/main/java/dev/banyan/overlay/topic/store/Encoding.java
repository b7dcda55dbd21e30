package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.TopicCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Serializes requests, responses and files, whose readers ignore unknown fields, and checks versions. Thread-safe. */
final class Encoding {
    private Encoding() {}

    static <T> byte[] encode(TopicCodec<T> codec, T value) {
        try {
            ByteBuffer encoded = codec.encode(value);
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void checkVersion(int found, int supported) throws IOException {
        if (found != supported) {
            throw new IOException("it has format version " + found + ", and this release reads version " + supported);
        }
    }
}
