package dev.banyan.overlay.base.digest;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;

/** Writes the canonical encoding that is signed or digested. Fields have a fixed size or a length prefix, so equal bytes mean equal fields. */
public final class FieldWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Appends 8 bytes, big-endian. */
    public FieldWriter number(long value) {
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
        return this;
    }

    /** Appends one byte. */
    public FieldWriter flag(boolean value) {
        out.write(value ? 1 : 0);
        return this;
    }

    /** Appends the length in 4 bytes, and the bytes. */
    public FieldWriter bytes(byte[] value) {
        writeLength(value.length);
        out.writeBytes(value);
        return this;
    }

    /** Appends the text in UTF-8, as {@link #bytes}. */
    public FieldWriter text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Appends the number of elements in 4 bytes, and each element. */
    public <T> FieldWriter list(List<T> elements, BiConsumer<FieldWriter, T> elementWriter) {
        writeLength(elements.size());
        elements.forEach(one -> elementWriter.accept(this, one));
        return this;
    }

    /** Appends a list of texts. */
    public FieldWriter texts(List<String> values) {
        return list(values, FieldWriter::text);
    }

    private void writeLength(int length) {
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
    }

    /** Returns all fields written so far. */
    public byte[] toBytes() {
        return out.toByteArray();
    }
}
