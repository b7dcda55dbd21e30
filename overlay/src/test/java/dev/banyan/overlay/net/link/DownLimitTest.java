package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameRules;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.overlay.net.link.pacing.ReceiveLimit;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class DownLimitTest {
    /** Its clock stands still, so it grants one quantum and no more. */
    private static Pacer pacer(long bitsPerSecond) {
        return new Pacer(new EmbeddedChannel().eventLoop(), () -> 0, bitsPerSecond, 0);
    }

    private static EmbeddedChannel link(Pacer limit) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addFirst(new ReceiveLimit(limit, channel, 1));
        return channel;
    }

    private static boolean continuesAfterReading(EmbeddedChannel link, int bytes) {
        link.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
        link.releaseInbound();
        return link.config().isAutoRead();
    }

    @Test
    void aNewLimitDoesNotCountWhatWasReadBefore() {
        Pacer limit = pacer(0);
        EmbeddedChannel link = link(limit);
        assertThat(continuesAfterReading(link, 10_000_000)).isTrue();

        limit.rate(8_000_000);

        assertThat(continuesAfterReading(link, 1)).isTrue();
    }

    @Test
    void aLinkDoesNotWaitForWhatAnotherHasRead() {
        Pacer limit = pacer(8_000_000);
        EmbeddedChannel large = link(limit);

        assertThat(continuesAfterReading(large, 1_000_000)).isFalse();
        assertThat(continuesAfterReading(link(limit), 1000)).isTrue();

        limit.rate(0);
        assertThat(large.config().isAutoRead()).isTrue();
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
