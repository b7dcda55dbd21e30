package dev.banyan.overlay.bulk;

import dev.banyan.overlay.bulk.transfer.BulkFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;

/** How long the payloads of frames on bulk links are, so that the simulator counts what the codec writes. Any thread. */
public final class BulkFrameSizes {
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private BulkFrameSizes() {}

    /** Bytes of a control frame. */
    public static int control(BulkFrame frame) {
        ByteBuf payload = BulkCodec.encode(frame, CompressionSupport.UNKNOWN, HEAP);
        int bytes = payload.readableBytes();
        payload.release();
        return bytes;
    }

    /** Bytes of a page with so many bytes of digests and sums. */
    public static int page(int contentBytes) {
        return BulkCodec.INDEX_BYTES + contentBytes + BulkCodec.PAGE_CHECK_BYTES;
    }

    /** Bytes of a chunk with so many bytes of the file. */
    public static int chunk(int fileBytes) {
        return BulkCodec.INDEX_BYTES + fileBytes;
    }
}
