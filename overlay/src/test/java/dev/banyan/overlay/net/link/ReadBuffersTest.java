package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.BufferPools;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class ReadBuffersTest {
    @Test
    void growsOnlyOnALinkThatCarriesAFileAndIsNotPaused() {
        assertThat(readBytesAfterFullReads(BufferPools.FILES, true)).isEqualTo(1 << 20);
        assertThat(readBytesAfterFullReads(BufferPools.FILES, false)).isEqualTo(128 << 10);
        assertThat(readBytesAfterFullReads(BufferPools.MESSAGES, true)).isEqualTo(128 << 10);
    }

    @SuppressWarnings("deprecation") // the type that Netty's interface returns
    private static int readBytesAfterFullReads(ByteBufAllocator pool, boolean autoRead) {
        ChannelConfig config = new EmbeddedChannel().config().setAllocator(pool).setAutoRead(autoRead);
        var handle = new ReadBuffers().newHandle();
        int bytes = 0;
        for (int turn = 0; turn < 8; turn++) {
            handle.reset(config);
            for (int read = 0; read < 4; read++) {
                // As the epoll transport does, pass another allocator than the channel's.
                ByteBuf buffer = handle.allocate(UnpooledByteBufAllocator.DEFAULT);
                bytes = buffer.capacity();
                buffer.release();
                handle.attemptedBytesRead(bytes);
                handle.lastBytesRead(bytes);
            }
            handle.readComplete();
        }
        return bytes;
    }
}
