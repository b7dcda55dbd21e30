package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSystemSyncTest {
    @TempDir
    Path directory;

    @Test
    void onlyTheSyncOfLinuxIsTrusted() throws IOException {
        assertThat(FileSystemSync.start(OperatingSystem.MACOS, directory)).isEmpty();
        assertThat(FileSystemSync.start(OperatingSystem.OTHER, directory)).isEmpty();
        assertThat(FileSystemSync.start(OperatingSystem.WINDOWS, directory)).isEmpty();
    }
}
