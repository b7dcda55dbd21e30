package dev.banyan.overlay.engine.state.core;

import java.util.Arrays;

/** The content of an entry, query or response, opaque to the core. The array must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // equals, hashCode and toString use the content
public record Value(byte[] bytes) {
    @Override
    public boolean equals(Object other) {
        return other instanceof Value value && Arrays.equals(bytes, value.bytes);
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
