package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("io.netty.channel.epoll.Epoll#isAvailable")
class BulkSocketTest {
    private static final ByteBuf CHUNK = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(new byte[64 << 10]));

    private static Link open(TestLinks.Node from, TestLinks.Node to) {
        TestLinks.Recorder dialled = from.dial(to, new LinkKind.Bulk("t"));
        await().until(() -> dialled.link != null);
        return dialled.link();
    }

    @Test
    void aLinkWhoseAlgorithmIsRefusedStillDelivers() {
        try (var a = new TestLinks.Node("a", "congestion-control = unknown");
                var b = new TestLinks.Node("b", "congestion-control = unknown")) {
            Link link = open(a, b);
            link.send(FrameTypes.BULK_CHUNK_FIRST, CHUNK);
            await().until(() -> b.accepted.payloads.size() == 1 && link.writable());
        }
    }

    @Test
    void oneChunkFillsASlowLink() throws Exception {
        try (var a = new TestLinks.Node("a", "up-limit = 10kbit, closeTimeout = 10ms");
                var b = new TestLinks.Node("b", "")) {
            Link link = open(a, b);
            link.send(FrameTypes.BULK_CHUNK_FIRST, CHUNK);
            assertThat(link.writable()).isFalse();
            assertThat(link.loop().submit(link::isPathLimited).get()).isTrue();
        }
    }

    @Test
    void aPeerThatDoesNotReadIsNoLimitOfThePath() {
        try (var a = new TestLinks.Node("a", "closeTimeout = 10ms");
                var b = new TestLinks.Node("b", "down-limit = 100kbit, closeTimeout = 10ms")) {
            Link link = open(a, b);
            await().during(Duration.ofMillis(200))
                    .until(() -> link.loop()
                            .submit(() -> {
                                boolean wasFull = !link.writable();
                                while (link.writable()) {
                                    link.send(FrameTypes.BULK_CHUNK_FIRST, CHUNK);
                                    link.flush();
                                }
                                return wasFull && !link.isPathLimited();
                            })
                            .get());
        }
    }
}
