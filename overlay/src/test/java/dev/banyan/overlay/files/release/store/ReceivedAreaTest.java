package dev.banyan.overlay.files.release.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.receive.Passage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceivedAreaTest {
    @TempDir
    Path in;

    @TempDir
    Path app;

    private final List<VersionId> pinned = new ArrayList<>();
    private final DiskBudget budget = DiskBudget.withoutLimits();
    private Versions versions;

    @BeforeEach
    void register() {
        versions = new Versions(in.resolve("app"), FileOpener.SYSTEM);
        budget.addArea(new ReceivedArea(
                () -> List.of(in),
                new Pruning(InstantSource.system(), later -> {}, layout -> pinned, List.of("__pycache__"))));
    }

    /** Returns the files of the version, whose hook has succeeded. */
    private Path send(int number) throws IOException {
        Files.createDirectories(app.resolve("data"));
        Files.writeString(app.resolve("data/seed"), "seed");
        Files.writeString(app.resolve("file"), "version " + number);
        Passage.of(app).complete(in);
        StoredVersion current = versions.current().orElseThrow();
        versions.recordHookSuccess(current.metadata().id().text());
        return current.files();
    }

    private List<Integer> evict() throws IOException {
        budget.prune(Set.of(StorageKind.VERSION), false);
        return versions.all().stream().map(StoredVersion::number).toList();
    }

    private List<String> setAside() throws IOException {
        Path all = in.resolve("app.shared/.unshared");
        try (Stream<Path> files = Files.exists(all) ? Files.walk(all) : Stream.empty()) {
            return files.filter(path -> !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
                    .map(all::relativize)
                    .map(path -> path.subpath(1, path.getNameCount()).toString())
                    .toList();
        }
    }

    @Test
    void evictionSparesTheCurrentThePreviousThePinnedAndTheRequestedVersion() throws IOException {
        for (int number = 1; number <= 5; number++) {
            send(number);
        }
        pinned.add(versions.get(1).metadata().id());
        versions.findAndReserve(versions.get(2).metadata().id());
        Files.setLastModifiedTime(versions.get(2).directory().resolve("about"), FileTime.fromMillis(0));

        assertThat(evict()).containsExactly(1, 2, 4, 5);
        assertThat(setAside()).isEmpty();
    }

    @Test
    void aVersionStaysWhileAProcessUsesIt() throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")));
        Process process = new ProcessBuilder("cat").directory(send(1).toFile()).start();
        try {
            send(2);
            send(3);

            assertThat(evict()).containsExactly(1, 2, 3);
            assertThat(versions.prune(Instant.now().plus(Duration.ofHours(1)), Pins.NONE, List.of()))
                    .isFalse();
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(evict()).containsExactly(2, 3);
    }

    @Test
    void addedAndChangedFilesAreNamedAndSetAside() throws IOException {
        Path files = send(1);
        Files.writeString(Files.createDirectories(files.resolve("uploads/2027")).resolve("invoice"), "paid");
        Files.writeString(files.resolve("data/seed"), "rows");
        Files.setLastModifiedTime(files.resolve("data/seed"), FileTime.fromMillis(0));
        Files.writeString(Files.createDirectory(files.resolve("__pycache__")).resolve("a.pyc"), "code");
        Files.createDirectory(files.resolve("empty"));
        send(2);
        send(3);

        assertThat(UnsharedFiles.describe(versions.get(1), List.of("__pycache__"), FileOpener.SYSTEM))
                .contains("data/seed, uploads/2027/invoice");
        assertThat(evict()).containsExactly(2, 3);
        assertThat(setAside()).containsExactlyInAnyOrder("data/seed", "uploads/2027/invoice");
    }

    @Test
    void aChangedTimeAloneIsNoWrite() throws IOException {
        Files.setLastModifiedTime(send(1).resolve("file"), FileTime.fromMillis(0));
        send(2);
        send(3);

        assertThat(evict()).containsExactly(2, 3);
        assertThat(setAside()).isEmpty();
    }

    @Test
    void aLinkInThePlaceOfADirectoryIsNotFollowed(@TempDir Path elsewhere) throws IOException {
        Path files = send(1);
        Files.move(files.resolve("data"), elsewhere.resolve("data"));
        Files.createSymbolicLink(files.resolve("data"), elsewhere.resolve("data"));
        send(2);
        send(3);

        assertThat(evict()).containsExactly(2, 3);
        assertThat(elsewhere.resolve("data/seed")).hasContent("seed");
        assertThat(setAside()).containsExactly("data");
    }

    @Test
    void aDamagedManifestLosesNothing() throws IOException {
        Files.writeString(send(1).resolve("upload"), "paid");
        Files.write(Versions.manifestIn(versions.get(1).directory()), new byte[] {99});
        send(2);
        send(3);

        assertThat(evict()).containsExactly(2, 3);
        assertThat(setAside()).contains("upload");
    }
}
