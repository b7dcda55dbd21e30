package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;

/** The result of decoding, with {@link BulkCodec}, a frame that a peer has sent during a file transfer. */
sealed interface DecodedFrame {
    /** A valid frame that holds no reference to the buffer from which it was decoded. */
    sealed interface Signal extends DecodedFrame {}

    /**
     * A control frame.
     *
     * @param compression whether the peer accepts compressed chunks. Only a {@link BulkFrame.HaveMap} states this; for
     *     all other frames it is {@link CompressionSupport#UNKNOWN}
     */
    record Control(BulkFrame frame, CompressionSupport compression) implements Signal {
        Control(BulkFrame frame) {
            this(frame, CompressionSupport.UNKNOWN);
        }
    }

    /** A valid digest page, with {@code bytes} of digests at offset {@link BulkCodec#INDEX_BYTES} of the payload. */
    record Page(int page, int bytes) implements DecodedFrame {}

    /**
     * A chunk with a valid length. Its data starts at offset {@link BulkCodec#INDEX_BYTES} of the payload, and {@code
     * bytes} is its uncompressed length. Compressed data begins with that length, as a 32-bit number.
     */
    record Chunk(int index, int bytes, boolean compressed) implements DecodedFrame {}

    /** The peer asks whether this node accepts compressed chunks. */
    record CompressionQuery() implements Signal {}

    /** The response to a {@link CompressionQuery}. */
    record CompressionReply(CompressionSupport support) implements Signal {}

    /** An invalid frame; {@code reason} describes the fault. */
    record Malformed(String reason) implements DecodedFrame {}
}
