package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * Computes the payload sizes of the frames that carry a transfer, so that the network simulator counts the same bytes
 * as {@link BulkCodec} writes. Thread-safe.
 */
public final class BulkFrameSizes {
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private BulkFrameSizes() {}

    /** The payload size of a control frame, in bytes. */
    public static int controlFrameBytes(BulkFrame frame) {
        ByteBuf payload =
                BulkCodec.encode(frame, CompressionSupport.UNKNOWN, HEAP).payload();
        int bytes = payload.readableBytes();
        payload.release();
        return bytes;
    }

    /** The payload size of a digest page that has {@code contentBytes} of digests and checksums. */
    public static int pageFrameBytes(int contentBytes) {
        return BulkCodec.INDEX_BYTES + contentBytes + BulkCodec.PAGE_TRAILER_BYTES;
    }

    /** The payload size of a chunk with {@code chunkBytes} of content. */
    public static int chunkFrameBytes(int chunkBytes) {
        return BulkCodec.INDEX_BYTES + chunkBytes;
    }
}
