package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileLocksTest {
    @TempDir
    Path directory;

    @Test
    void aLockLeavesTheContentFree() throws IOException {
        try (FileChannel file = open();
                FileChannel reader = open()) {
            assertThat(FileLocks.tryExclusive(file)).isEqualTo(FileLocks.Outcome.ACQUIRED);
            assertThat(reader.tryLock(0, 1L << 50, true)).isNotNull();
            assertThat(FileLocks.tryShared(reader)).isEqualTo(FileLocks.Outcome.HELD_BY_THIS_PROCESS);
        }
    }

    @Test
    void aLockConflictsWithTheWholeFileLockOfEarlierReleases() throws IOException {
        try (FileChannel earlier = open();
                FileChannel file = open()) {
            assertThat(earlier.tryLock()).isNotNull();
            assertThat(FileLocks.tryExclusive(file)).isEqualTo(FileLocks.Outcome.HELD_BY_THIS_PROCESS);
        }
    }

    private FileChannel open() throws IOException {
        return FileChannel.open(
                directory.resolve("lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
    }
}
