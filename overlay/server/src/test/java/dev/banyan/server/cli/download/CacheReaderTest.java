package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.files.fetch.BlockChecksums;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheReaderTest {
    private static final String ENTRY = "ab".repeat(32);
    private static final byte[] CONTENT = {1, 2, 3, 0, 0};

    @TempDir
    Path cache;

    private byte[] read(String entry, int position) throws IOException {
        byte[] checksum = ByteBuffer.allocate(4)
                .putInt(BlockChecksums.of(CONTENT, position, CONTENT.length - position))
                .array();
        try (InputStream in =
                CacheReader.open(cache, entry, position, CONTENT.length, new ByteArrayInputStream(checksum))) {
            return in.readAllBytes();
        }
    }

    @Test
    void readsAGrowingFileWhoseZerosWereNotWritten() throws IOException {
        Files.write(cache.resolve("." + ENTRY + ".0.part"), Arrays.copyOf(CONTENT, 3));
        assertThat(read(ENTRY, 1)).containsExactly(2, 3, 0, 0);
    }

    @Test
    void rejectsABlockThatChangedAfterTheNodeVerifiedIt() throws IOException {
        Files.write(cache.resolve(ENTRY), new byte[] {1, 2, 4, 0, 0});
        assertThatThrownBy(() -> read(ENTRY, 0)).hasMessageContaining("differs");
    }

    @Test
    void readsOnlyCacheEntries() throws IOException {
        Files.createSymbolicLink(cache.resolve(ENTRY), Files.write(cache.resolve("other"), CONTENT));
        assertThatThrownBy(() -> read(ENTRY, 0)).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> read("other", 0)).hasMessageContaining("invalid cache entry");
    }
}
