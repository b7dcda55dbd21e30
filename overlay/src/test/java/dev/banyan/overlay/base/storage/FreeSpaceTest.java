package dev.banyan.overlay.base.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreeSpaceTest {
    /** What the system says of a directory. */
    private static final class Answer extends File {
        private static final long serialVersionUID = 1L;

        private final long totalBytes;

        private Answer(long totalBytes) {
            super("/in");
            this.totalBytes = totalBytes;
        }

        @Override
        public long getTotalSpace() {
            return totalBytes;
        }

        @Override
        public long getUsableSpace() {
            return 0;
        }
    }

    @Test
    void isUnknownWhereTheFileSystemCountsNothing() {
        assertThat(FreeSpace.of(new Answer(0))).isEmpty();
    }

    @Test
    void isNoneOnAFullDisk() {
        assertThat(FreeSpace.of(new Answer(1 << 20))).hasValue(0);
    }

    @Test
    void isToldOfAnOrdinaryDirectory(@TempDir Path directory) {
        assertThat(FreeSpace.of(directory.toFile()).orElseThrow()).isPositive();
    }
}
