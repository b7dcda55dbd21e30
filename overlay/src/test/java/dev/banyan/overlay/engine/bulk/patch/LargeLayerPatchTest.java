package dev.banyan.overlay.engine.bulk.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("measured")
class LargeLayerPatchTest {
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void tenTimesTheLayerTakesAtMostTwelveTimesAsLongWithASmallHeap(@TempDir Path directory)
            throws IOException, InterruptedException {
        long smallMillis = cpuMillis(directory, 220_000_000L);
        long largeMillis = cpuMillis(directory, 2_200_000_000L);
        System.out.println("patched and restored 220 MB in " + smallMillis + " ms, 2.2 GB in " + largeMillis + " ms");
        assertThat(largeMillis).isLessThanOrEqualTo(12 * smallMillis);
    }

    private static long cpuMillis(Path directory, long layerBytes) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Child.class.getName(),
                        directory.toString(),
                        Long.toString(layerBytes))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(child.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            child.destroyForcibly();
        }
        return Long.parseLong(Files.readString(directory.resolve("millis")));
    }

    /** Patches and restores one layer, and records the CPU time of its process for that. */
    static final class Child {
        private static final int BLOCK_SYMBOLS = 30_000;

        private Child() {}

        public static void main(String[] args) throws IOException {
            Path directory = Path.of(args[0]);
            long layerBytes = Long.parseLong(args[1]);
            ScratchSpace scratch = () -> FileChannel.open(
                    Files.createTempFile(directory, "scratch", ""),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            try (ScratchFile base = new ScratchFile(scratch);
                    ScratchFile target = new ScratchFile(scratch)) {
                writeLayer(base, layerBytes, 1);
                long expected = writeLayer(target, layerBytes, 2);
                ByteArrayOutputStream patch = new ByteArrayOutputStream();
                CheckedOutputStream restored = new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32());
                long startMillis = usedMillis();
                boolean made = PatchEncoder.encode(base, target, patch, layerBytes / 100, scratch);
                assertThat(made).isTrue();
                PatchDecoder.decode(
                        base, new ByteArrayInputStream(patch.toByteArray()), target.sizeBytes(), restored, scratch);
                Files.writeString(directory.resolve("millis"), Long.toString(usedMillis() - startMillis));
                assertThat(restored.getChecksum().getValue()).isEqualTo(expected);
            }
        }

        private static long usedMillis() {
            return ProcessHandle.current()
                    .info()
                    .totalCpuDuration()
                    .orElseThrow()
                    .toMillis();
        }

        /**
         * Writes Huffman blocks without a compressor: any eight bits that start with 01 are a literal of the fixed code.
         * Every block of a later build is longer. Returns the checksum of the file; the gzip trailer is left zero.
         */
        private static long writeLayer(ScratchFile file, long layerBytes, int build) throws IOException {
            CRC32 crc = new CRC32();
            append(file, crc, Contents.gzipHeader(0));
            int symbolCount = BLOCK_SYMBOLS + build;
            byte[] block = new byte[symbolCount + 6];
            long state = 1;
            for (long i = 0; i < layerBytes / BLOCK_SYMBOLS; i++) {
                for (int at = 0; at < BLOCK_SYMBOLS; at += 8) {
                    state ^= state << 13;
                    state ^= state >>> 7;
                    state ^= state << 17;
                    Words.put(block, at, (state & ~0x1818181818181818L) | 0x1010101010101010L);
                }
                Arrays.fill(block, BLOCK_SYMBOLS, symbolCount, (byte) 0x10);
                block[0] = 0x12;
                // The end of the block, then an empty stored block that reaches a byte boundary.
                Arrays.fill(block, symbolCount + 4, symbolCount + 6, (byte) -1);
                append(file, crc, block);
            }
            append(file, crc, new byte[] {3, 0, 0, 0, 0, 0, 0, 0, 0, 0});
            return crc.getValue();
        }

        private static void append(ScratchFile file, CRC32 crc, byte[] bytes) throws IOException {
            file.write(file.sizeBytes(), bytes, bytes.length);
            crc.update(bytes);
        }
    }
}
