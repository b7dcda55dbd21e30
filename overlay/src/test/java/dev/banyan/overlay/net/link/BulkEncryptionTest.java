package dev.banyan.overlay.net.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.net.security.TestAuthority;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class BulkEncryptionTest {
    private SslHandler tls;
    private EmbeddedChannel sender;
    private EmbeddedChannel peer;

    @BeforeEach
    void shakeHands(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        tls = authority.tls("a", "openssl").newClientHandler(ByteBufAllocator.DEFAULT);
        sender = new EmbeddedChannel(tls);
        peer = new EmbeddedChannel(authority.tls("b", "openssl").newServerHandler(ByteBufAllocator.DEFAULT));
        exchange();
        assertThat(tls.handshakeFuture().isSuccess()).isTrue();
    }

    @AfterEach
    void close() {
        sender.finishAndReleaseAll();
        peer.finishAndReleaseAll();
    }

    /** Delivers all records in both directions, and returns the text that the peer has decrypted. */
    private String exchange() {
        while (!sender.outboundMessages().isEmpty() || !peer.outboundMessages().isEmpty()) {
            deliver(sender, peer);
            deliver(peer, sender);
        }
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = peer.readInbound(); part != null; part = peer.readInbound()) {
            text.append(part.toString(UTF_8));
            part.release();
        }
        return text.toString();
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        for (ByteBuf records = from.readOutbound(); records != null; records = from.readOutbound()) {
            to.writeInbound(records);
        }
    }

    private static ByteBuf text(String text) {
        return Unpooled.copiedBuffer(text, UTF_8);
    }

    @Test
    void aWriteThatTheTakeoverTriggersIsNotOvertaken() {
        sender.write(text("first ")).addListener(written -> {
            var _ = sender.write(text("second "));
        });

        BulkEncryption.install(sender.pipeline(), tls);
        sender.writeOutbound(text("third"));

        assertThat(exchange()).isEqualTo("first second third");
    }

    @Test
    void aFailedAllocationIsReportedToTheLink() {
        OutOfMemoryError exhausted = new OutOfMemoryError("no direct memory");
        BulkEncryption.install(sender.pipeline(), tls);
        sender.config().setAllocator(new AbstractByteBufAllocator() {
            @Override
            protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
                throw exhausted;
            }

            @Override
            protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                throw exhausted;
            }

            @Override
            public boolean isDirectBufferPooled() {
                return false;
            }
        });
        ByteBuf lost = text("lost");

        ChannelFuture written = sender.write(lost);

        sender.config().setAllocator(ByteBufAllocator.DEFAULT);
        assertThat(written.cause()).isSameAs(exhausted);
        assertThatThrownBy(sender::checkException).isSameAs(exhausted);
        assertThat(lost.refCnt()).isZero();
    }

    @Test
    void aWriteToAClosingSessionFailsQuietlyAndSendsThePendingCloseNotify() {
        BulkEncryption.install(sender.pipeline(), tls);
        tls.engine().closeOutbound();

        ChannelFuture written = sender.writeAndFlush(text("late"));

        assertThat(written.cause()).isInstanceOf(SslClosedEngineException.class);
        sender.checkException();
        assertThat(exchange()).isEmpty();
        assertThat(peer.pipeline().get(SslHandler.class).sslCloseFuture().isSuccess())
                .isTrue();
    }
}
