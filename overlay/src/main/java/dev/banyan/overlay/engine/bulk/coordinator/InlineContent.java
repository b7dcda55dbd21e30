package dev.banyan.overlay.engine.bulk.coordinator;

import java.util.Arrays;

/** The content of a small file that is sent inside its transfer's announcement. The array is not empty, and must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // The wire form is a byte string; equals and hashCode compare the bytes.
public record InlineContent(byte[] bytes) {
    public InlineContent {
        if (bytes.length == 0) {
            throw new IllegalArgumentException("inline content must not be empty");
        }
    }

    int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof InlineContent content && Arrays.equals(bytes, content.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
