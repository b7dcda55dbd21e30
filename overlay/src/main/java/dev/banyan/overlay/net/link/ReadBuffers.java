package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.BufferPools;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.util.UncheckedBooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sizes the reads from a socket. The buffer size adapts to the traffic, as is usual in Netty. If a bulk link keeps filling
 * the largest adaptive buffer, it gets even larger buffers, because each read has a fixed cost in TLS and framing.
 */
final class ReadBuffers extends AdaptiveRecvByteBufAllocator {
    private static final int BYTES_MIN = 2048;
    private static final int INITIAL_BYTES = 16_384;
    private static final int ADAPTIVE_BYTES_MAX = 128 << 10;
    private static final int BULK_BYTES_MAX = 1 << 20;

    /** The maximum number of consecutive reads from one socket before the loop serves the others. */
    private static final int READS_PER_TURN = 4;

    ReadBuffers() {
        super(BYTES_MIN, INITIAL_BYTES, ADAPTIVE_BYTES_MAX);
        // Netty sets its default number of reads only on the allocator that it creates itself. Without this call, a
        // custom allocator would read just once per iteration of the event loop.
        maxMessagesPerRead(READS_PER_TURN);
    }

    @Override
    @SuppressWarnings("deprecation") // the type that Netty's interface returns
    public Handle newHandle() {
        return new BulkHandle((ExtendedHandle) super.newHandle());
    }

    private static final class BulkHandle extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;
        private @Nullable ChannelConfig config;

        /** The buffer size for the next read on a bulk link. Used only if it exceeds {@link #ADAPTIVE_BYTES_MAX}. */
        private int bulkBufferBytes;

        private long bytesReadThisTurn;

        BulkHandle(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public void reset(ChannelConfig current) {
            config = current;
            bytesReadThisTurn = 0;
            super.reset(current);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            // A bulk link is recognised by its allocator, FILES. Get it from the channel's configuration, because epoll
            // passes a wrapper to this method.
            return bulkBufferBytes > ADAPTIVE_BYTES_MAX
                            && config != null
                            && BufferPools.FILES.equals(config.getAllocator())
                    ? allocator.ioBuffer(bulkBufferBytes)
                    : super.allocate(allocator);
        }

        @Override
        public void lastBytesRead(int bytes) {
            bytesReadThisTurn += Math.max(0, bytes);
            super.lastBytesRead(bytes);
        }

        @Override
        public void readComplete() {
            // If a rate limit has paused reading, keep reads small: each pause is proportional to the last read.
            boolean paused = config == null || !config.isAutoRead();
            bulkBufferBytes = paused
                    ? 0
                    : (int) Math.min(
                            BULK_BYTES_MAX, Math.max(Long.highestOneBit(bytesReadThisTurn), bulkBufferBytes / 2));
            super.readComplete();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return adaptive.continueReading(mayHaveMore);
        }
    }
}
