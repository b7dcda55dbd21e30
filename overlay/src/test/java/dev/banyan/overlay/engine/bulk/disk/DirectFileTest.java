package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class DirectFileTest {
    private static final int FIRST = (int) DirectFile.CACHED_BYTES - 300_001;
    private static final int BYTES = 7_000_003;

    private final AtomicLong directBytes = new AtomicLong();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"100, 256, 2, true", "100, 256, 120, false", "30, 256, 2, false", "3, 16, 1, true"})
    void contentDisplacesTheCacheIfItExceedsTheFreeMemoryAndAnEighthOfAll(
            long gib, long total, long free, boolean expected) {
        String meminfo = "MemTotal:       " + (total << 20) + " kB\nMemFree:         " + (free << 20) + " kB\n";

        assertThat(DirectFile.displacesCache(gib << 30, meminfo)).isEqualTo(expected);
    }

    @Test
    void aFileForReadingReturnsUnalignedRangesAndReportsItsEnd() throws IOException {
        byte[] content = new byte[BYTES];
        new Random(1).nextBytes(content);
        Path path = Files.write(directory.resolve("source"), content);
        try (FileChannel channel = FileChannel.open(path);
                DirectFile file = DirectFile.openForReading(path, channel, BYTES, FileOpener.SYSTEM)) {
            ByteBuf bytes = Unpooled.buffer(BYTES);
            file.readFully(0, 77, bytes);
            file.readFully(77, BYTES - 77, bytes);

            assertThat(ByteBufUtil.getBytes(bytes)).isEqualTo(content);
            assertThatThrownBy(() -> file.readFully(1, BYTES, bytes.clear())).isInstanceOf(EOFException.class);
        }
    }

    /** Opens a channel that enforces the alignment of direct I/O on any file system, and fails after some bytes. */
    private FileOpener directUpTo(long bytesMax) {
        return (path, options, attributes) -> {
            assertThat(options.stream().map(Object::toString)).contains("DIRECT");
            return new ForwardingChannel(FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                @Override
                public int write(ByteBuffer source, long position) throws IOException {
                    assertAligned(source, position);
                    if (directBytes.get() + source.remaining() > bytesMax) {
                        throw new IOException("Invalid argument");
                    }
                    directBytes.addAndGet(source.remaining());
                    return super.write(source, position);
                }

                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    assertAligned(target, position);
                    return super.read(target, position);
                }
            };
        };
    }

    private static void assertAligned(ByteBuffer buffer, long position) {
        assertThat((position | buffer.remaining()) % 4096).isZero();
        assertThat(buffer.alignmentOffset(buffer.position(), 4096)).isZero();
    }

    /** Writes unaligned ranges in a random order, and reads each at once. */
    private void assertRoundTrip(FileOpener opener, long seed) throws IOException {
        Random random = new Random(seed);
        byte[] content = new byte[BYTES];
        random.nextBytes(content);
        List<int[]> ranges = new ArrayList<>();
        int at = 0;
        while (at < BYTES) {
            int length = Math.min(BYTES - at, 1 + random.nextInt(random.nextBoolean() ? 9000 : 3_000_000));
            ranges.add(new int[] {at, length});
            at += length;
        }
        Collections.shuffle(ranges, random);
        Path path = Files.createFile(directory.resolve("file"));
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                DirectFile file = DirectFile.open(path, channel, FIRST + BYTES, opener)) {
            for (int[] range : ranges) {
                ByteBuf bytes = Unpooled.wrappedBuffer(content, range[0], range[1]);
                file.write(FIRST + range[0], bytes);
                ByteBuf back = Unpooled.buffer(range[1]);
                file.read(FIRST + range[0], range[1], back);
                assertThat(ByteBufUtil.equals(back, bytes)).isTrue();
            }
            assertThat(file.read(FIRST + BYTES - 5, 9000, Unpooled.buffer(9000)))
                    .isEqualTo(5);
        }
        byte[] stored = Files.readAllBytes(path);
        assertThat(Arrays.mismatch(stored, FIRST, stored.length, content, 0, BYTES))
                .isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void mostBytesOfUnalignedWritesBypassThePageCache(long seed) throws IOException {
        assertRoundTrip(directUpTo(Long.MAX_VALUE), seed);
        assertThat(directBytes.get()).isGreaterThan(BYTES * 8L / 10);
    }

    @Test
    void theSystemStoresWhatWasWritten() throws IOException {
        assertRoundTrip(FileOpener.SYSTEM, 4);
    }

    @Test
    void aFileSystemThatRefusesToOpenForDirectIoStillStoresTheFile() throws IOException {
        assertRoundTrip(
                (path, options, attributes) -> {
                    throw new IOException("Invalid argument");
                },
                5);
    }

    @Test
    void aFileSystemThatRefusesALaterDirectWriteStillStoresTheFile() throws IOException {
        assertRoundTrip(directUpTo(3_000_000), 1);
        assertThat(directBytes.get()).isPositive();
    }
}
