package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AtomicFileTest {
    @TempDir
    Path root;

    private Path path;
    private Path temporary;
    private SimulatedDisk disk;
    private AtomicFile file;

    @BeforeEach
    void writeOldContent() throws IOException {
        path = root.resolve("state/hooks/record");
        temporary = path.resolveSibling("record.new");
        disk = new SimulatedDisk(root, path);
        file = AtomicFile.at(path, disk);
        AtomicFile.at(root.resolve("state/hooks"), disk).createDirectories();
        file.write("old");
        disk.crashOutcomes.clear();
    }

    @Test
    void aFileInNewDirectoriesSurvivesAPowerFailure() throws IOException {
        assertThat(disk.afterPowerFailure()).containsExactly("old");
    }

    @Test
    void aShortFileIsOverwrittenIfThereIsNoRoomForASecond() throws IOException {
        AtomicFile onFullDisk = AtomicFile.at(path, (opened, options, attributes) -> {
            if (opened.equals(temporary)) {
                throw new IOException("No space left on device");
            }
            return FileChannel.open(opened, options, attributes);
        });

        onFullDisk.writeEvenIfDiskFull(new byte[] {'x'});

        assertThatThrownBy(() -> onFullDisk.writeEvenIfDiskFull(new byte[4096])).hasMessageContaining("No space");
        assertThat(path).hasContent("x");
    }

    @Test
    void aPowerFailureLeavesEitherContentDuringAWriteAndTheNewOneAfterIt() throws IOException {
        file.write("new");
        assertThat(disk.crashOutcomes).containsExactlyInAnyOrder("old", "new");
        assertThat(disk.afterPowerFailure()).containsExactly("new");
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "WRITE", "FILE_SYNC"})
    void aStorageFaultKeepsTheOldContentAndLeavesNoTemporaryFile(SimulatedDisk.Fault fault) throws IOException {
        disk.fault = fault;
        assertThatThrownBy(() -> file.write("new")).hasMessage("injected " + fault);
        assertThat(disk.afterPowerFailure()).containsExactly("old");
        assertThat(temporary).doesNotExist();
    }

    @Test
    void aWriteRemainsAtomicWhereDirectoriesCannotBeSynced() throws IOException {
        disk.fault = SimulatedDisk.Fault.DIRECTORY_SYNC;
        file.write("new");
        assertThat(disk.afterPowerFailure()).containsExactlyInAnyOrder("old", "new");
    }

    @Test
    void aFailedRenameLeavesNoTemporaryFile() {
        assertThatThrownBy(() -> AtomicFile.at(root.resolve("state")).write("new"))
                .isInstanceOf(IOException.class);
        assertThat(root.resolve("state.new")).doesNotExist();
    }

    @Test
    void aLeftoverLinkIsNotFollowed() throws IOException {
        Path other = Files.writeString(root.resolve("other"), "untouched");
        Files.createSymbolicLink(temporary, other);
        file.write("new");
        assertThat(other).hasContent("untouched");
        assertThat(path).hasContent("new");
    }

    @Test
    void aSecretIsPrivateBeforeItsFirstByteDespiteALeftover() throws IOException {
        Files.writeString(temporary, "leftover");
        List<String> seen = new ArrayList<>();
        file.withPermissions("rw-------")
                .withSetup(created -> seen.add(permissions(created) + " " + Files.size(created)))
                .write("secret");
        assertThat(seen).containsExactly("rw------- 0");
        assertThat(permissions(path)).isEqualTo("rw-------");
    }

    @Test
    void theParentsOfAPrivateDirectoryGetTheDefaultPermissions() throws IOException {
        AtomicFile.at(root.resolve("a/b")).withPermissions("rwx------").createDirectories();
        assertThat(permissions(root.resolve("a/b"))).isEqualTo("rwx------");
        assertThat(permissions(root.resolve("a"))).isEqualTo(permissions(root.resolve("state")));
    }

    @Test
    void aFileIsNotTakenForADirectory() {
        assertThatThrownBy(file::createDirectories).isInstanceOf(FileAlreadyExistsException.class);
    }

    @Test
    void aLinkSwitchIsAtomicAndDurable() throws IOException {
        file.replaceWithLink(Path.of("2"), root.resolve("next"));
        assertThat(disk.crashOutcomes).containsExactlyInAnyOrder("old", "link to 2");
        assertThat(disk.afterPowerFailure()).containsExactly("link to 2");
    }

    @Test
    void aDeletedFileDoesNotReturn() throws IOException {
        assertThat(file.delete()).isTrue();
        assertThat(disk.afterPowerFailure()).containsExactly(SimulatedDisk.MISSING);
        assertThat(file.delete()).isFalse();
    }

    @Test
    void aFileThatWasMovedToAnotherDirectoryDoesNotReturn() throws IOException {
        AtomicFile.at(root.resolve("moved"), disk).moveFrom(path);
        assertThat(disk.afterPowerFailure()).containsExactly(SimulatedDisk.MISSING);
    }

    @Test
    void anUnsyncedWriteIsVisibleButNotDurable() throws IOException {
        AtomicFile.writeUnsynced(path, temporary, out -> out.write('x'));
        assertThat(path).hasContent("x");
        assertThat(disk.afterPowerFailure()).containsExactlyInAnyOrder("old", SimulatedDisk.TORN);
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
