package dev.banyan.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Assertions for large files. AssertJ compares files one byte at a time, which takes seconds per 100 MB. */
public final class FileAssertions {
    private FileAssertions() {}

    public static void assertSameContent(Path copy, Path original) {
        assertThat(copy).isRegularFile();
        try {
            assertThat(Files.mismatch(copy, original))
                    .as("the offset at which %s differs from %s", copy, original)
                    .isEqualTo(-1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
