package dev.banyan.overlay.net.link;

import dev.banyan.overlay.base.BufferPools;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;

/**
 * Detects incompatible versions of Netty's modules before a node starts. The test runs on the calling thread. Without
 * this test, the error would first occur on an event loop, where no caller sees it.
 */
public final class NettySelfTest {
    private NettySelfTest() {}

    /**
     * Passes pooled and unpooled buffers through a pipeline. It starts no thread.
     *
     * @throws LinkageError if Netty's modules do not fit together
     */
    public static void run() {
        ByteBuf direct = BufferPools.MESSAGES.directBuffer().writeInt(1);
        ByteBuf composite = Unpooled.wrappedBuffer(direct, Unpooled.buffer().writeInt(2));
        EmbeddedChannel channel = new EmbeddedChannel(new FixedLengthFrameDecoder(Integer.BYTES));
        channel.writeOutbound(composite.retainedDuplicate());
        channel.writeInbound(composite);
        channel.finishAndReleaseAll();
    }
}
