package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileLinksTest {
    @TempDir
    Path directory;

    @Test
    void aDirectoryIsProbedOnce() {
        List<Path> probes = new ArrayList<>();
        FileLinks links = new FileLinks(
                OperatingSystem.LINUX, (link, target) -> probes.add(Files.createSymbolicLink(link, target)));
        assertThat(links.canLink(directory)).isTrue();
        assertThat(links.canLink(directory)).isTrue();
        assertThat(probes).hasSize(1);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void windowsRefusesEvenWithThePrivilegeToLink() {
        assertThat(new FileLinks(OperatingSystem.WINDOWS, FileLinks::createSymbolic)
                        .whyUnsupported(directory)
                        .orElseThrow())
                .contains("a Windows member cannot receive directories");
    }

    @Test
    void aFileSystemWithoutLinksIsNamed() {
        FileLinks links = new FileLinks(OperatingSystem.LINUX, (link, target) -> {
            throw new FileSystemException(link.toString(), null, "Operation not permitted");
        });
        assertThat(links.whyUnsupported(directory).orElseThrow()).contains(directory + " has no symbolic links");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aMissingDirectoryIsNotBlamedOnLinks() {
        assertThat(FileLinks.system().whyUnsupported(directory.resolve("missing")))
                .isEmpty();
    }
}
