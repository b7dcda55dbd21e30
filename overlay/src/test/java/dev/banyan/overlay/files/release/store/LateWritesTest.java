package dev.banyan.overlay.files.release.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SparseSample;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.receive.Passage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first of three versions writes to {@code uploads}, which the second one shares. */
@Tag("long")
class LateWritesTest {
    @TempDir
    private Path temp;

    private Versions versions;
    private SharedStorage storage;
    private StoredVersion first;
    private Path uploads;

    @BeforeEach
    void release() throws IOException {
        Path in = Files.createDirectory(temp.resolve("in"));
        Path app = Files.createDirectory(temp.resolve("app"));
        for (int number = 1; number <= 3; number++) {
            Files.writeString(app.resolve("file"), "v".repeat(number));
            Passage.of(app, "app", 1).sentAt(number).complete(in);
        }
        versions = new Versions(in.resolve("app"), FileOpener.SYSTEM);
        storage = new SharedStorage(versions.target(), FileOpener.SYSTEM);
        first = versions.get(1);
        uploads = Files.createDirectory(first.files().resolve("uploads"));
        Files.writeString(uploads.resolve("early"), "early");
    }

    @Test
    void pruningSavesOnlyWhatWasWrittenAfterTheCopy() throws IOException {
        Files.writeString(uploads.resolve("edited"), "old");
        Path album = Files.createDirectory(temp.resolve("album"));
        Files.writeString(album.resolve("moved"), "moved");
        share(2, 1);
        Files.writeString(uploads.resolve("late"), "late");
        Files.writeString(uploads.resolve("edited"), "new");
        Files.move(album, uploads.resolve("album"));
        Files.createSymbolicLink(uploads.resolve("link"), Path.of("late"));

        prune();

        assertThat(first.directory()).doesNotExist();
        assertThat(saved())
                .containsExactlyInAnyOrder("uploads/late", "uploads/edited", "uploads/album/moved", "uploads/link");
        assertThat(storage.root().resolve("uploads/edited")).hasContent("old");
    }

    @Test
    void aSparseFileBecomesSharedWithItsHolesAndAttributes() throws IOException {
        Path image = SparseSample.write(uploads.resolve("disk.img"));
        FileModes.set(image, 0640);

        share(2, 1);

        Path shared = storage.root().resolve("uploads/disk.img");
        SparseSample.assertSparseCopy(image, shared);
        assertThat(FileStatus.of(shared)).isEqualTo(FileStatus.of(image));
    }

    @Test
    void aPurgeSavesThemToo() throws IOException {
        share(2, 1);
        Files.writeString(uploads.resolve("late"), "late");

        versions.deleteAll(List.of());

        assertThat(saved()).containsExactly("uploads/late");
    }

    @Test
    void filesWithTheSameTimeAreSavedOnceEach() throws IOException {
        for (String content : List.of("one", "two", "one")) {
            Path late = Files.setLastModifiedTime(
                    Files.writeString(uploads.resolve("late"), content), FileTime.fromMillis(0));
            assertThat(storage.setAside(late, Path.of("uploads/late"))).hasContent(content);
        }

        assertThat(saved()).hasSize(2);
    }

    @Test
    void nothingIsSavedIfTheWritersHadStopped() throws IOException {
        JsonFile.write(
                first.directory().resolve("copied"), new LateWrites.Copies(1, Map.of("uploads", Long.MAX_VALUE)));

        prune();

        assertThat(first.directory()).doesNotExist();
        assertThat(storage.root()).doesNotExist();
    }

    @Test
    void aRollbackDoesNotHideThem() throws IOException {
        share(2, 1);
        Files.writeString(uploads.resolve("late"), "late");
        share(1, 2);

        prune();

        assertThat(saved()).containsExactly("uploads/late");
    }

    @Test
    void theVersionStaysUntilTheyCanBeSaved() throws IOException {
        share(2, 1);
        Path late = Files.writeString(uploads.resolve("late"), "late");
        Path obstacle = Files.createFile(storage.root().resolve(".replaced"));

        prune();
        assertThat(late).exists();

        Files.delete(obstacle);
        prune();
        assertThat(late).doesNotExist();
        assertThat(saved()).containsExactly("uploads/late");
    }

    @Test
    void aRecordOfFormatOneIsRead() throws IOException {
        Files.writeString(first.directory().resolve("copied"), "{\"format\":1,\"sinceMillis\":{\"uploads\":5}}");

        prune();

        assertThat(saved()).containsExactly("uploads/early");
    }

    @Test
    void aVersionWithoutTheRecordIsPrunedAndItsUploadsAreSetAside() throws IOException {
        prune();

        assertThat(first.directory()).doesNotExist();
        assertThat(storage.root().resolve(".replaced")).doesNotExist();
        assertThat(ContentIndex.list(storage.root().resolve(".unshared"), 2))
                .singleElement()
                .satisfies(kept -> assertThat(kept.resolve("uploads/early")).hasContent("early"));
    }

    private void share(int number, int running) throws IOException {
        new SharedPaths(versions.get(number).directory())
                .link(storage, List.of("uploads"), Optional.of(versions.get(running)));
    }

    private void prune() throws IOException {
        versions.prune(Instant.now().plus(VersionHistory.PRUNING_GRACE).plusSeconds(60), Pins.NONE, List.of());
    }

    private List<String> saved() throws IOException {
        Path replaced = storage.root().resolve(".replaced");
        try (Stream<Path> files = Files.walk(replaced)) {
            return files.filter(file -> !Files.isDirectory(file))
                    .map(file -> replaced.relativize(file.getParent()).toString())
                    .toList();
        }
    }
}
