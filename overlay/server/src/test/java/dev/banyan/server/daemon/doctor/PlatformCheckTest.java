package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlatformCheckTest {
    @TempDir
    Path directory;

    @Test
    void aStateDirectoryMakesUpForTheTemporaryDirectory() {
        assertThat(PlatformCheck.run(directory.resolve("missing"), Optional.of(directory), Optional.of(directory)))
                .isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void notesThatNativeLibrariesCannotBeLoaded() {
        assertThat(PlatformCheck.run(directory.resolve("missing"), Optional.empty(), Optional.empty()))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.problem()).isFalse();
                    assertThat(finding.text()).contains("missing", "java.io.tmpdir");
                });
    }
}
