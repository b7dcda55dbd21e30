package dev.banyan.overlay.topic.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The payload of one packet of a request to a store, or of its response: {@code u8} kind, {@code u64} call ID, {@code u32} offset, data.
 *
 * @param offset the position of the data within the request or response
 */
record Segment(int kind, long call, int offset, ByteBuffer data) {
    static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;

    /** A part of a request. */
    static final int REQUEST = 1;

    /** A part of a response. */
    static final int RESPONSE = 2;

    /** Acknowledges a burst of segments, so that the {@link SegmentSender} sends the next burst. */
    static final int BURST_ACK = 3;

    /** Asks the sender to stop, because a segment was lost or the call has ended. */
    static final int CANCEL = 4;

    /** The store has the request, but has not finished responding. */
    static final int PENDING = 5;

    /** A flag in {@code kind}: this is the last part. */
    static final int LAST = 0x10;

    /** A flag in {@code kind}: after this part, the sender waits for {@link #BURST_ACK}. */
    static final int ENDS_BURST = 0x20;

    /** Returns null if the payload is too short. */
    static @Nullable Segment decode(byte[] payload) {
        ByteBuffer in = ByteBuffer.wrap(payload);
        return payload.length < HEADER_BYTES ? null : new Segment(in.get(), in.getLong(), in.getInt(), in.slice());
    }

    byte[] encode() {
        return ByteBuffer.allocate(HEADER_BYTES + data.remaining())
                .put((byte) kind)
                .putLong(call)
                .putInt(offset)
                .put(data.duplicate())
                .array();
    }

    boolean isKind(int wanted) {
        return (kind & ~(LAST | ENDS_BURST)) == wanted;
    }

    boolean hasFlag(int flag) {
        return (kind & flag) != 0;
    }
}
