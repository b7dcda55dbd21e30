package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibrariesTest {
    @TempDir
    Path directory;

    @Test
    void onlyOldDirectoriesAreLeftovers() throws IOException {
        Path own = Files.createDirectory(directory.resolve("banyan-native1"));
        Path old = oldDirectory("banyan-native2");
        Path link = Files.createSymbolicLink(directory.resolve("banyan-native3"), oldDirectory("other"));

        NativeLibraries.deleteLeftovers(directory, own);

        assertThat(old).doesNotExist();
        assertThat(own).exists();
        assertThat(link.resolve("library")).exists();
    }

    @Test
    void anotherUsersDirectoryIsNoLeftover() throws IOException {
        assumeTrue(RootAccess.isRoot(), "only root can give a directory away");
        Path foreign = oldDirectory("banyan-native2");
        Files.setAttribute(foreign, "unix:uid", 65534);

        NativeLibraries.deleteLeftovers(directory, directory);

        assertThat(foreign.resolve("library")).exists();
    }

    @Test
    void aDirectoryThatCannotBeListedIsNoError() {
        assertThatCode(() -> NativeLibraries.deleteLeftovers(directory.resolve("missing"), directory))
                .doesNotThrowAnyException();
    }

    private Path oldDirectory(String name) throws IOException {
        Path old = Files.createDirectory(directory.resolve(name));
        Files.createFile(old.resolve("library"));
        return Files.setLastModifiedTime(old, FileTime.fromMillis(1000));
    }
}
