package dev.banyan.overlay.net.link.frame;

import dev.banyan.overlay.base.BufferPools;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the payload of a frame that arrives in several reads. A piece that fills at least 1/{@value #RETAINED_FACTOR_MAX} of
 * its receive buffer is kept as a slice of that buffer. Smaller pieces are copied into a tail buffer; otherwise, a peer
 * that sends one byte at a time could keep a whole receive buffer allocated for each byte.
 *
 * <p>The slices keep at most {@value #RETAINED_FACTOR_MAX} times their own size allocated.
 */
final class FramePieces {
    private static final int RETAINED_FACTOR_MAX = 4;
    private static final int TAIL_BYTES = 65_536;

    /** The payload size of a 64 KiB chunk with its index. Larger contiguous payloads use {@link BufferPools#allocateAligned}. */
    static final int SMALL_CHUNK_BYTES = TAIL_BYTES + Integer.BYTES;

    private final ByteBufAllocator allocator;
    private final boolean contiguous;
    private int missingBytes;
    private @Nullable CompositeByteBuf composite;
    private @Nullable ByteBuf tail;

    /** @param contiguous whether to allocate the whole payload at once, and copy all pieces into it */
    FramePieces(ByteBufAllocator allocator, int payloadBytes, boolean contiguous) {
        this.contiguous = contiguous;
        this.allocator = allocator;
        this.missingBytes = payloadBytes;
    }

    /** Reads this frame's bytes from a receive buffer. The caller keeps ownership of the buffer. */
    void readFrom(ByteBuf in) {
        int bytes = Math.min(missingBytes, in.readableBytes());
        if (!contiguous && (long) bytes * RETAINED_FACTOR_MAX >= in.capacity()) {
            appendSlice(in.readRetainedSlice(bytes));
            missingBytes -= bytes;
        } else {
            copy(in, bytes);
        }
    }

    boolean isComplete() {
        return missingBytes == 0;
    }

    /** Returns the payload, which the caller then owns. Call only once, when the frame is complete. */
    ByteBuf takePayload() {
        if (composite == null && tail != null) {
            ByteBuf only = tail;
            tail = null;
            return only;
        }
        closeTail();
        CompositeByteBuf payload = composite;
        if (payload == null) {
            throw new IllegalStateException("an empty payload cannot be split");
        }
        composite = null;
        return payload;
    }

    void release() {
        closeTail();
        if (composite != null) {
            composite.release();
            composite = null;
        }
    }

    private void copy(ByteBuf in, int bytes) {
        int left = bytes;
        while (left > 0) {
            ByteBuf target = tail;
            if (target == null) {
                int room = contiguous ? missingBytes : Math.min(missingBytes, TAIL_BYTES);
                target = room > SMALL_CHUNK_BYTES
                        ? BufferPools.allocateAligned(allocator, room, Integer.BYTES)
                        : allocator.ioBuffer(room, room);
                tail = target;
            }
            int part = Math.min(left, target.writableBytes());
            in.readBytes(target, part);
            left -= part;
            missingBytes -= part;
            if (!target.isWritable() && missingBytes > 0) {
                closeTail();
            }
        }
    }

    private void closeTail() {
        if (tail != null) {
            ByteBuf full = tail;
            tail = null;
            addComponent(full);
        }
    }

    private void appendSlice(ByteBuf slice) {
        closeTail();
        addComponent(slice);
    }

    private void addComponent(ByteBuf part) {
        CompositeByteBuf target = composite;
        if (target == null) {
            target = allocator.compositeBuffer(Integer.MAX_VALUE);
            composite = target;
        }
        target.addComponent(true, part);
    }
}
