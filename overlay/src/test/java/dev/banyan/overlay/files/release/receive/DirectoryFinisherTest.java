package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestWriter;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryFinisherTest {
    @TempDir
    Path directory;

    @Test
    void entriesWithoutAModeFollowTheUmask() throws IOException {
        Path holder = directory.resolve("holder");
        Path root = Versions.filesIn(holder);
        try (FileChannel file = Scratch.open(directory, "manifest", "")) {
            ManifestWriter writer = new ManifestWriter(file);
            writer.add(
                    new ManifestEntry(ManifestEntry.Kind.DIRECTORY, "", FileModes.NONE, Instant.EPOCH, 0, "", "", ""));
            writer.add(new ManifestEntry(ManifestEntry.Kind.FILE, "a", FileModes.NONE, Instant.EPOCH, 0, "", "", ""));
            writer.finish();
            ManifestIndex index = ManifestIndex.of(
                    (at, length, into) -> PositionalIo.readFully(file, at, length, into), file.size(), 0);
            new DirectorySkeleton(holder, index)
                    .create(DiskBudget.withoutLimits().claim(holder, "app"));
            new DirectoryFinisher(root, index, false, FileOpener.SYSTEM).finish((entry, at) -> false);
        }
        assertThat(FileModes.of(root)).isEqualTo(FileModes.of(Files.createDirectory(directory.resolve("d"))));
        assertThat(FileModes.of(root.resolve("a"))).isEqualTo(FileModes.of(Files.createFile(directory.resolve("f"))));
        assertThat(holder.toFile().list()).containsExactly("files");
    }
}
