package dev.banyan.overlay.engine.bulk;

import java.util.stream.Stream;

/** Whether a node accepts compressed chunks. */
enum CompressionSupport {
    NO(0),
    YES(1),
    /** The node has not tried to load the zstd library yet, or its statement of support has not arrived. */
    UNKNOWN(2);

    private final int code;

    CompressionSupport(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    /** Decodes the byte on the wire. An unknown code, from a later release, counts as {@link #NO}. */
    static CompressionSupport of(int code) {
        return Stream.of(values()).filter(value -> value.code == code).findAny().orElse(NO);
    }
}
