package dev.banyan.bench.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContentTest {
    private static final Content FILE = new Content("file", 4096, false);
    private static final Content TREE = new Content("tree", 4096, true);

    @TempDir
    private Path directory;

    @Test
    void anIntactCopyNamesItsVersion() throws IOException {
        assertThat(FILE.read(FILE.write(directory, 3))).isEqualTo(Copy.of(3));
        assertThat(TREE.read(TREE.write(directory, 4))).isEqualTo(Copy.of(4));
        assertThat(TREE.read(directory.resolve("absent"))).isEqualTo(Copy.NONE);
    }

    @Test
    void anEmptyOrTruncatedFileIsDamaged() {
        assertThat(FILE.verify(new byte[0]).intact()).isFalse();
        assertThat(FILE.verify(Arrays.copyOf(FILE.file(3), 4095)).intact()).isFalse();
    }

    @Test
    void aMixOfVersionsAndADanglingLinkAreDamaged() throws IOException {
        Path mixed = TREE.write(directory, 4);
        Files.write(
                mixed.resolve("bin/app"),
                Files.readAllBytes(TREE.write(directory, 5).resolve("bin/app")));
        Path dangling = Files.createSymbolicLink(directory.resolve("link"), Path.of("nowhere"));

        assertThat(TREE.read(mixed).intact()).isFalse();
        assertThat(TREE.read(dangling).intact()).isFalse();
    }
}
