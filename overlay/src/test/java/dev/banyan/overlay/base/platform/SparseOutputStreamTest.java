package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.disk.SparseSample;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SparseOutputStreamTest {
    @TempDir
    Path directory;

    @Test
    void aCopyKeepsItsHoles() throws IOException {
        Path original = SparseSample.write(directory.resolve("original"));

        SparseOutputStream.copy(original, directory.resolve("copy"));

        SparseSample.assertSparseCopy(original, directory.resolve("copy"));
    }

    @Test
    void unalignedWritesOfSeveralStreamsAppendTheSameBytesWithTheirHoles() throws IOException {
        Path original = SparseSample.write(directory.resolve("original"));
        byte[] content = Files.readAllBytes(original);
        Path copy = directory.resolve("copy");
        Random random = new Random(1);

        for (int at = 0; at < content.length; ) {
            try (OutputStream out = SparseOutputStream.appendingTo(copy)) {
                for (int write = 0; write < 40; write++) {
                    int count = Math.min(content.length - at, random.nextInt(30_000));
                    out.write(content, at, count);
                    at += count;
                }
            }
            assertThat(copy).hasSize(at);
        }

        SparseSample.assertSparseCopy(original, copy);
    }
}
