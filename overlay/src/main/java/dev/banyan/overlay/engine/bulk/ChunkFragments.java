package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.net.link.frame.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles chunks that arrive in fragments on one link. On a slow link, a large chunk would delay the control frames
 * behind it for many seconds. The sender therefore splits such a chunk into {@link BulkCodec#FRAGMENT} frames, followed
 * by an ordinary chunk frame with the remainder. Used on the link's event loop only.
 */
final class ChunkFragments {
    static final int FRAGMENT_BYTES = 32 << 10;

    private final ByteBufAllocator allocator;
    private final int frameBytesMax;
    private @Nullable ByteBuf partial;

    ChunkFragments(ByteBufAllocator allocator, int chunkBytes) {
        this.allocator = allocator;
        this.frameBytesMax = BulkCodec.INDEX_BYTES + chunkBytes;
    }

    /** Whether the frame is a fragment, or is the chunk frame that completes the fragments received so far. */
    boolean isPartOfFragmentedChunk(Frame frame) {
        return frame.type() == BulkCodec.FRAGMENT
                || (partial != null && (frame.type() == BulkCodec.CHUNK || frame.type() == BulkCodec.COMPRESSED_CHUNK));
    }

    /** Whether the chunk stays within the transfer's chunk size if this frame is added. */
    boolean hasRoomFor(Frame frame) {
        return frame.payload().readableBytes() <= (partial == null ? frameBytesMax : partial.maxWritableBytes());
    }

    /**
     * Consumes a frame for which {@link #hasRoomFor} is true. Returns the whole chunk frame, which the caller releases,
     * or null if more is to come.
     */
    @Nullable
    Frame add(Frame frame) {
        ByteBuf bytes = partial == null ? allocator.ioBuffer(frame.payload().readableBytes(), frameBytesMax) : partial;
        bytes.writeBytes(frame.payload());
        frame.release();
        partial = frame.type() == BulkCodec.FRAGMENT ? bytes : null;
        return partial == null ? new Frame(frame.type(), bytes) : null;
    }

    void close() {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }
}
