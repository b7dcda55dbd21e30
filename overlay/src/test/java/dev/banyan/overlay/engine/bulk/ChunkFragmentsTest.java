package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.net.link.frame.Frame;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ChunkFragmentsTest {
    private final ChunkFragments fragments = new ChunkFragments(UnpooledByteBufAllocator.DEFAULT, 4);

    private static Frame frame(int type, String text) {
        return new Frame(type, Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }

    @Test
    void controlFramesPassWhileAChunkIsReassembled() {
        assertThat(fragments.add(frame(BulkCodec.FRAGMENT, "abc"))).isNull();
        assertThat(fragments.isPartOfFragmentedChunk(frame(BulkCodec.HAVE_MAP, "")))
                .isFalse();

        Frame whole = fragments.add(frame(BulkCodec.COMPRESSED_CHUNK, "de"));

        assertThat(whole).isEqualTo(frame(BulkCodec.COMPRESSED_CHUNK, "abcde"));
        assertThat(fragments.isPartOfFragmentedChunk(frame(BulkCodec.CHUNK, "f")))
                .isFalse();
        whole.release();
    }

    @Test
    void fragmentsCannotExceedAChunk() {
        assertThat(fragments.add(frame(BulkCodec.FRAGMENT, "1234567"))).isNull();

        assertThat(fragments.hasRoomFor(frame(BulkCodec.CHUNK, "8"))).isTrue();
        assertThat(fragments.hasRoomFor(frame(BulkCodec.CHUNK, "89"))).isFalse();
        fragments.close();
    }
}
