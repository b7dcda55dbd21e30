package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class RootAccessTest {
    @TempDir
    Path root;

    private Path own;
    private Path other;

    @BeforeEach
    void createFiles() throws IOException {
        own = Files.writeString(Files.createDirectory(root.resolve("own")).resolve("file"), "own");
        other = Files.writeString(Files.createDirectory(root.resolve("other")).resolve("file"), "other");
    }

    private void replaceDirectory() throws IOException {
        Files.move(root.resolve("own"), root.resolve("moved"));
        Files.createSymbolicLink(root.resolve("own"), root.resolve("other"));
    }

    @Test
    void followsTheOperatorsOwnLink() throws IOException {
        replaceDirectory();
        assertThat(RootAccess.read(own)).isEqualTo("other");
    }

    @Test
    void readsNothingThroughALinkThatAppearsAfterTheCheck() throws IOException {
        Path checked = RootAccess.resolveTrustedLinks(own);
        replaceDirectory();
        assertThatThrownBy(() -> RootAccess.openResolved(checked).close()).isInstanceOf(IOException.class);
    }

    @Test
    void appendsToTheOperatorsFileAndCreatesAMissingOne() throws IOException {
        RootAccess.append(own, " and more");
        RootAccess.append(own.resolveSibling("new"), "first");
        assertThat(own).hasContent("own and more");
        assertThat(own.resolveSibling("new")).hasContent("first");
    }

    @Test
    void changesTheFileThatWasChecked() throws IOException {
        var mode = PosixFilePermissions.fromString("r-x------");
        RootAccess.change(own, (entry, directory) -> {
            replaceDirectory();
            entry.setPermissions(mode);
        });
        assertThat(Files.getPosixFilePermissions(root.resolve("moved/file"))).isEqualTo(mode);
        assertThat(Files.getPosixFilePermissions(other)).isNotEqualTo(mode);
    }
}
