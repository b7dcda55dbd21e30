package dev.banyan.overlay.base.digest;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the encoding of {@link FieldWriter} from untrusted bytes. Every method throws {@link IllegalArgumentException} if the input is malformed, and
 * allocates memory only in proportion to the input. Trailing bytes are ignored, so that later versions can append fields.
 */
public final class FieldReader {
    private final ByteBuffer in;

    public FieldReader(byte[] bytes) {
        this.in = ByteBuffer.wrap(bytes);
    }

    public long number() {
        requireRemaining(Long.BYTES);
        return in.getLong();
    }

    public boolean flag() {
        requireRemaining(1);
        return in.get() != 0;
    }

    public byte[] bytes() {
        byte[] value = new byte[readLength(Integer.MAX_VALUE)];
        in.get(value);
        return value;
    }

    /** Reads a text, and rejects it if it contains a control character. The result is therefore safe to log. */
    public String text() {
        String value = new String(bytes(), StandardCharsets.UTF_8);
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("a text contains a control character");
        }
        return value;
    }

    /** Reads a list of at most {@code max} elements. */
    public <T> List<T> list(int max, Function<FieldReader, T> element) {
        List<T> elements = new ArrayList<>();
        for (int left = readLength(max); left > 0; left--) {
            elements.add(element.apply(this));
        }
        return List.copyOf(elements);
    }

    /** Reads a list of at most {@code max} texts. */
    public List<String> texts(int max) {
        return list(max, FieldReader::text);
    }

    private int readLength(int max) {
        requireRemaining(Integer.BYTES);
        int length = in.getInt();
        if (length < 0 || length > max) {
            throw new IllegalArgumentException("invalid length " + length);
        }
        requireRemaining(length);
        return length;
    }

    private void requireRemaining(int bytes) {
        if (in.remaining() < bytes) {
            throw new IllegalArgumentException("the input is truncated");
        }
    }

    /** Whether unread bytes remain. Use this before reading a field that earlier versions do not write. */
    public boolean hasMore() {
        return in.hasRemaining();
    }
}
