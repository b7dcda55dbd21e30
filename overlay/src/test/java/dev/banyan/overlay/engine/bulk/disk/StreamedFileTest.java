package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StreamedFileTest {
    private static final int CHUNK_BYTES = 1 << 20;

    @Test
    void inputThatEndsWithAHoleKeepsItsLength(@TempDir Path directory) throws IOException {
        byte[] input = new byte[20_000];
        input[0] = 1;
        ScratchFile scratch = ScratchFile.create(directory, ".spool", 0);
        StreamedFile file = new StreamedFile(Path.of("input"), scratch, CHUNK_BYTES);

        file.append(ByteBuffer.wrap(input));

        assertThat(scratch.channel().size()).isEqualTo(SparseFile.BLOCK_BYTES);
        try (SourceFile whole = file.toSourceFile()) {
            assertThat(whole.readAll()).isEqualTo(input);
        }
    }

    @Test
    void unalignedInputBeyondTheCachedPartYieldsChunksWithTheirDigests(@TempDir Path directory) throws IOException {
        byte[] input = new byte[(int) DirectFile.CACHED_BYTES + 5 * CHUNK_BYTES + 77];
        new Random(1).nextBytes(input);
        List<byte[]> digests = new ArrayList<>();
        StreamedFile file =
                new StreamedFile(Path.of("input"), ScratchFile.create(directory, ".spool", 1L << 30), CHUNK_BYTES);

        file.append(ByteBuffer.wrap(input, 0, 1000));
        for (int at = 1000; at < input.length; at += 700_001) {
            int length = Math.min(700_001, input.length - at);
            file.append(ByteBuffer.wrap(input, at, length));
        }
        file.end();
        file.attach(new StreamedFile.Listener() {
            @Override
            public void chunkCompleted(int index, byte[] digest) {
                digests.add(digest);
            }

            @Override
            public void ended(BulkFrame.End end) {}

            @Override
            public void failed(String reason) {}
        });

        assertThat(directory).isEmptyDirectory();
        assertThat(digests).hasSize(input.length / CHUNK_BYTES + 1);
        for (int index = 0; index < digests.size(); index++) {
            int at = index * CHUNK_BYTES;
            ByteBuf expected = Unpooled.wrappedBuffer(input, at, Math.min(CHUNK_BYTES, input.length - at));
            ByteBuf stored = Unpooled.buffer(CHUNK_BYTES);
            file.read(at, expected.readableBytes(), stored);
            assertThat(stored).isEqualTo(expected);
            assertThat(digests.get(index)).isEqualTo(Digests.ofChunk(expected));
        }
        file.close();
    }
}
