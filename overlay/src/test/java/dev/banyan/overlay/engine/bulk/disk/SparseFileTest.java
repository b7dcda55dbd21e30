package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SparseFileTest {
    private static final int BLOCK = SparseFile.BLOCK_BYTES;
    private static final int PIECE = 16 * BLOCK;

    @TempDir
    Path directory;

    private Path path;
    private CountingChannel channel;

    /** Counts what is written. */
    private static final class CountingChannel extends ForwardingChannel {
        private long writtenBytes;

        private CountingChannel(FileChannel file) {
            super(file);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int count = super.write(source, position);
            writtenBytes += count;
            return count;
        }
    }

    @BeforeEach
    void open() throws IOException {
        path = directory.resolve("file");
        channel = new CountingChannel(
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @AfterEach
    void close() throws IOException {
        channel.close();
    }

    @Test
    void writesWhatIsNotZeroAndLeavesTheRest() throws IOException {
        byte[] content = new byte[3 * PIECE + 100];
        Arrays.fill(content, 5 * BLOCK + 7, 6 * BLOCK + 9, (byte) 1);
        content[content.length - 1] = 1;
        write(content);
        assertThat(Files.readAllBytes(path)).isEqualTo(content);
        assertThat(channel.writtenBytes).isEqualTo(2 * BLOCK + 100);
    }

    @Test
    void givesAFileThatEndsWithZerosItsLength() throws IOException {
        byte[] content = new byte[2 * PIECE + 5];
        content[0] = 1;
        write(content);
        assertThat(Files.readAllBytes(path)).isEqualTo(content);
        assertThat(channel.writtenBytes).isEqualTo(BLOCK + 1);
    }

    @Test
    void aWriteDuringTheReadOfAHoleIsNoTruncation() throws IOException {
        AtomicReference<SparseFile> file = new AtomicReference<>();
        file.set(new SparseFile(
                new ForwardingChannel(channel) {
                    private boolean isReading = true;

                    @Override
                    public long size() throws IOException {
                        long before = super.size();
                        if (file.get() != null && isReading) {
                            isReading = false;
                            file.get().write(PIECE, Unpooled.wrappedBuffer(new byte[] {1}));
                        }
                        return before;
                    }
                },
                2 * PIECE));
        ByteBuf hole = Unpooled.buffer();

        file.get().read(0, BLOCK, hole);

        assertThat(hole).isEqualTo(Unpooled.wrappedBuffer(new byte[BLOCK]));
        assertThat(path).hasSize(PIECE + 1);
    }

    @Test
    void replacesOlderContentByZeros() throws IOException {
        byte[] older = new byte[PIECE + 3 * BLOCK];
        new Random(1).nextBytes(older);
        Arrays.fill(older, 0, PIECE, (byte) 0);
        Files.write(path, older);
        byte[] content = new byte[3 * PIECE];
        write(content);
        assertThat(Files.readAllBytes(path)).isEqualTo(content);
        assertThat(channel.writtenBytes)
                .as("the blocks that held data, and the last byte")
                .isEqualTo(3 * BLOCK + 1);
    }

    @Test
    void isReadAsItWillBeBeforeItIsComplete() throws IOException {
        SparseFile file = new SparseFile(channel, 2L * PIECE);
        file.write(0, Unpooled.wrappedBuffer(new byte[] {1}));
        file.write(PIECE, Unpooled.wrappedBuffer(new byte[PIECE]));
        ByteBuf into = Unpooled.buffer(PIECE);
        into.writeZero(PIECE).setIndex(0, 0).setByte(5, 7);
        file.read(PIECE, PIECE, into);
        assertThat(into).isEqualTo(Unpooled.wrappedBuffer(new byte[PIECE]));
    }

    @Test
    void doesNotTakeForZerosWhatSomebodyElseHasCutOff() throws IOException {
        SparseFile file = new SparseFile(channel, PIECE);
        byte[] content = new byte[PIECE];
        Arrays.fill(content, (byte) 1);
        file.write(0, Unpooled.wrappedBuffer(content));
        channel.truncate(BLOCK);
        assertThatThrownBy(() -> file.read(0, PIECE, Unpooled.buffer(PIECE))).hasMessageContaining("another program");
        assertThatThrownBy(file::extendToFullLength).hasMessageContaining("another program");
    }

    /** In pieces, the last one first. */
    private void write(byte[] content) throws IOException {
        SparseFile file = new SparseFile(channel, content.length);
        for (int from = (content.length - 1) / PIECE * PIECE; from >= 0; from -= PIECE) {
            file.write(from, Unpooled.wrappedBuffer(content, from, Math.min(PIECE, content.length - from)));
        }
        file.extendToFullLength();
    }
}
