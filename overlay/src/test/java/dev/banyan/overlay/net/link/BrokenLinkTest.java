package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.net.link.TestLinks.NO_PINGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.net.link.TestLinks.Node;
import dev.banyan.overlay.net.link.TestLinks.Recorder;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A connection that breaks while its sender keeps it full. */
class BrokenLinkTest {
    private static final int CHUNK_BYTES = 65_536;

    /** Far more than the buffers of two sockets hold. */
    private static final int CHUNKS_MAX = 20_000;

    @ParameterizedTest
    @ValueSource(strings = {"transport = nio", "transport = auto", "up-limit = 1000000"})
    void takesNoMoreFramesAndReleasesThoseItHolds(String settings) throws IOException {
        ByteBuf chunk = Unpooled.directBuffer(CHUNK_BYTES).writeZero(CHUNK_BYTES);
        AtomicInteger sent = new AtomicInteger();
        Recorder sender = new Recorder() {
            @Override
            public void opened(Link opened) {
                drained(opened);
                super.opened(opened);
            }

            @Override
            public void drained(Link open) {
                while (open.writable() && sent.incrementAndGet() < CHUNKS_MAX) {
                    open.send(FrameTypes.BULK_CHUNK_FIRST, chunk);
                }
            }
        };
        try (Node node = new Node("a", settings + "\n" + NO_PINGS)) {
            try (RawPeer peer = RawPeer.listening()) {
                node.service.dial(peer.address(), TestLinks.id("b"), "g", new LinkKind.Bulk("t"), sender);
                peer.welcome(TestLinks.id("b"));
                await().until(() -> sender.link != null);
                peer.socket().setSoLinger(true, 0);
            }

            assertThat(sender.end().reason()).isEqualTo(LinkReason.CONNECTION_LOST);
            assertThat(sent).hasValueLessThan(CHUNKS_MAX);
        }
        assertThat(chunk.refCnt()).isOne();
        chunk.release();
    }
}
