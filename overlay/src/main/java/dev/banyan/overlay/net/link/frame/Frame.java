package dev.banyan.overlay.net.link.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * One message on a link.
 *
 * <p>On the wire: u32 length of the type and payload, u8 type, payload. All numbers are big-endian.
 *
 * @param type see {@link FrameTypes}; 0 to 255
 * @param payload a reference-counted slice of the received bytes; the receiver of the frame must release it
 */
public record Frame(int type, ByteBuf payload) {
    /** The size of the header that precedes the payload. */
    public static final int HEADER_BYTES = 5;

    /**
     * Allocates a buffer for the start of a frame's payload, with room for the frame header in front. Pass it as {@code
     * head} to {@code Link.send(int, ByteBuf, java.util.List)}.
     *
     * @param payloadBytes the buffer's initial capacity, excluding the header
     */
    public static ByteBuf allocateHead(ByteBufAllocator allocator, int payloadBytes) {
        return allocator.ioBuffer(HEADER_BYTES + payloadBytes).setIndex(HEADER_BYTES, HEADER_BYTES);
    }

    /** Releases the payload. */
    public void release() {
        payload.release();
    }
}
