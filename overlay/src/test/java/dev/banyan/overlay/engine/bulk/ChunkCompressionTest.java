package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChunkCompressionTest {
    private static final int BYTES = 20_000;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final ByteBuf plain = Unpooled.buffer()
            .writeInt(7)
            .writeBytes("some text ".repeat(BYTES / 10).getBytes(StandardCharsets.UTF_8));
    private final ByteBuf compressed =
            ChunkCompression.compress(plain, false, allocator).orElseThrow();

    @AfterEach
    void everyBufferIsReleased() {
        compressed.release();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    private Optional<ByteBuf> decompress(ByteBuf frame) {
        ByteBuf into = ChunkCompression.allocatePlain(frame, allocator);
        try {
            return ChunkCompression.decompress(frame, into)
                    ? Optional.of(Unpooled.copiedBuffer(into))
                    : Optional.empty();
        } finally {
            into.release();
        }
    }

    @Test
    void aFrameIsRestoredFromDirectAndHeapMemory() {
        assertThat(decompress(compressed)).contains(plain);
        assertThat(decompress(Unpooled.copiedBuffer(compressed))).contains(plain);
    }

    @Test
    void aHoleOfTwoMebibytesTakesAboutAHundredBytesOnAFastLink() {
        ByteBuf hole = Unpooled.buffer().writeInt(7).writeZero(2 << 20);

        ByteBuf frame = ChunkCompression.compress(hole, true, allocator).orElseThrow();

        assertThat(frame.readableBytes()).isLessThan(128);
        assertThat(decompress(frame)).contains(hole);
        frame.release();
    }

    @Test
    void contentOfAnotherLengthThanDeclaredIsRejected() {
        for (int declared : new int[] {1, BYTES - 1, BYTES + 1}) {
            assertThat(decompress(compressed.setInt(BulkCodec.INDEX_BYTES, declared)))
                    .isEmpty();
        }
    }

    @Test
    void truncationIsRejectedAndNoFlippedBitThrows() {
        for (int at = 2 * Integer.BYTES; at < compressed.readableBytes(); at++) {
            assertThat(decompress(compressed.slice(0, at))).isEmpty();
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                decompress(Unpooled.copiedBuffer(compressed).setByte(at, compressed.getByte(at) ^ (1 << bit)))
                        .ifPresent(frame -> assertThat(frame.readableBytes()).isEqualTo(plain.readableBytes()));
            }
        }
    }
}
