package dev.banyan.overlay.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.link.TestLinks.Node;
import dev.banyan.overlay.link.TestLinks.Recorder;
import dev.banyan.overlay.link.frame.Frame;
import dev.banyan.overlay.link.frame.FrameRules;
import dev.banyan.overlay.link.frame.FrameTypes;
import dev.banyan.overlay.link.frame.LinkKind;
import dev.banyan.overlay.link.pacing.DownLimit;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class DownLimitTest {
    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // nobody waits for the shutdown
    void aNewLimitDoesNotCountWhatWasReadBefore() {
        DefaultEventLoop loop = new DefaultEventLoop();
        DownLimit limit = new DownLimit(loop, 0);
        EmbeddedChannel channel = new EmbeddedChannel(limit);
        channel.writeInbound(Unpooled.buffer().writeZero(10_000_000));

        limit.rate(8_000_000);
        channel.writeInbound(Unpooled.buffer().writeZero(1));

        assertThat(channel.config().isAutoRead()).isTrue();
        channel.finishAndReleaseAll();
        limit.release();
        loop.shutdownGracefully();
    }

    @Test
    void aLinkThatIsNotReadForTheLimitIsNotTakenForSilent() {
        String impatient =
                "liveness { ping-after = 50ms, ping-every = 100ms, suspect-after = 200ms, dead-after = 600ms }";
        try (Node a = new Node("a", impatient);
                Node b = new Node("b", "down-limit = 8000, " + impatient)) {
            Recorder dialled = a.dial(b, new LinkKind.Bulk("t"));
            await().until(() -> dialled.link != null);
            dialled.link().send(FrameTypes.BULK_CHUNK_FIRST, Unpooled.wrappedBuffer(new byte[20_000]));
            long twentyPings = 20 * (Frame.HEADER_BYTES + FrameRules.PING_BYTES);
            await().until(() -> b.service.counters().bulkBytesSent() > twentyPings || !b.accepted.ends.isEmpty());
            assertThat(b.accepted.ends).isEmpty();
            b.service.abort();
        }
    }
}
