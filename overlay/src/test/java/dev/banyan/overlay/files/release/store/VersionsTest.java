package dev.banyan.overlay.files.release.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.files.release.SampleTree;
import dev.banyan.overlay.files.release.manifest.OwnerApplier;
import dev.banyan.overlay.files.release.receive.Passage;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionsTest {
    @TempDir
    private Path temp;

    private Path in;
    private Path app;
    private Versions versions;

    @BeforeEach
    void makeDirectories() throws IOException {
        in = Files.createDirectory(temp.resolve("in"));
        app = Files.createDirectory(temp.resolve("app"));
        versions = new Versions(in.resolve("app"), FileOpener.SYSTEM);
    }

    private void send(int number, int keepVersions) throws IOException {
        Files.writeString(app.resolve("file"), "version " + number);
        Passage.of(app, "app", keepVersions).complete(in);
    }

    private List<Integer> numbers() throws IOException {
        return versions.all().stream().map(StoredVersion::number).toList();
    }

    @Test
    void formerVersionsStayForTenMinutesAndAsManyAsAreWantedAfterwards() throws IOException {
        for (int number = 1; number <= 5; number++) {
            send(number, 2);
        }
        Instant now = Instant.now();

        versions.prune(now.plus(Duration.ofMinutes(9)), Pins.NONE, List.of());
        assertThat(numbers()).containsExactly(1, 2, 3, 4, 5);
        versions.prune(now.plus(Duration.ofMinutes(11)), Pins.NONE, List.of());
        assertThat(numbers()).containsExactly(3, 4, 5);
        send(6, 0);
        versions.prune(now.plus(Duration.ofMinutes(11)), Pins.NONE, List.of());
        assertThat(numbers()).containsExactly(6);
        assertThat(in.resolve("app").resolve("file")).hasContent("version 6");
    }

    @Test
    @Tag("long")
    void metadataIsParsedAgainOnlyAfterItHasChanged() throws IOException {
        send(1, 1);
        send(2, 1);
        assumeTrue(UnixAttributes.areSupported(in));
        IdentityHashMap<StoredVersion, Boolean> seen = new IdentityHashMap<>();
        await().until(() -> seen.put(versions.get(1), true) != null);
        Path about = versions.get(1).directory().resolve("about");
        FileTime time = Files.getLastModifiedTime(about);

        Files.writeString(about, Files.readString(about).replace("source", "sOurce"));
        Files.setLastModifiedTime(about, time);

        assertThat(numbers()).containsExactly(2);
    }

    @Test
    @Tag("long")
    void aLongHistoryShowsTheChangesOfThisNodeAtOnce() throws IOException {
        for (int number = 1; number <= 40; number++) {
            send(number, 1);
        }
        assumeTrue(UnixAttributes.areSupported(in));
        IdentityHashMap<StoredVersion, Boolean> seen = new IdentityHashMap<>();
        await().until(() -> seen.put(versions.get(1), true) != null);
        StoredVersion first = versions.get(1);

        versions.findAndReserve(first.metadata().id());
        send(41, 1);

        assertThat(versions.get(1).lastUse()).isAfter(first.lastUse());
        assertThat(numbers()).hasSize(41);
    }

    @Test
    void aClockThatJumpsAheadDoesNotPruneAVersionThatAwaitsItsFirstActivation() throws IOException {
        send(1, 0);
        Versions deployed = new Versions(in.resolve("shop"), FileOpener.SYSTEM);
        StoredVersion arrived = deployed.add(
                Files.createDirectory(in.resolve("holder")), versions.get(1).metadata());

        deployed.prune(Instant.now().plus(Duration.ofHours(1)), Pins.NONE, List.of());

        assertThat(arrived.directory()).exists();
    }

    @Test
    void aClockThatWasAheadDoesNotStopThePruning() throws IOException {
        send(1, 2);
        send(2, 2);
        Instant now = Instant.now();
        Files.setLastModifiedTime(
                versions.get(1).directory().resolve("about"), FileTime.from(now.plus(Duration.ofDays(365))));
        for (int number = 3; number <= 6; number++) {
            send(number, 2);
        }

        versions.prune(now, Pins.NONE, List.of());
        versions.prune(now.plus(Duration.ofMinutes(9)), Pins.NONE, List.of());
        assertThat(numbers()).containsExactly(1, 2, 3, 4, 5, 6);
        versions.prune(now.plus(Duration.ofMinutes(11)), Pins.NONE, List.of());
        assertThat(numbers()).containsExactly(4, 5, 6);
    }

    @Test
    void whatAnInterruptedRemovalLeftGoesWithTheNextOne() throws IOException {
        send(1, 0);
        Path left = Files.createDirectories(
                in.resolve("app.versions").resolve("9.removed").resolve("files"));
        Files.writeString(left.resolve("file"), "old");

        versions.prune(Instant.now(), Pins.NONE, List.of());

        assertThat(left.getParent()).doesNotExist();
    }

    @Test
    void aFileDoesNotTakeTheNameOfADirectoryAndALinkOfSomebodyElseStays() throws IOException {
        Files.createSymbolicLink(in.resolve("app"), Path.of("elsewhere"));

        assertThatThrownBy(() -> send(1, 0))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("a link with this name exists");
        assertThat(Files.readSymbolicLink(in.resolve("app"))).isEqualTo(Path.of("elsewhere"));
    }

    @Test
    void aNewerFormatIsRefused() {
        DirectoryHeader newer = new DirectoryHeader(DirectoryHeader.FORMAT + 1, "0".repeat(64), 10, 0, false);

        assertThatThrownBy(() -> Passage.receiver(FileOpener.SYSTEM)
                        .checkReceivable(in.resolve("app"), Passage.header("app", 10, newer)))
                .hasMessageContaining("upgrade Banyan on this node");
    }

    @Test
    void ownersAndSpecialBitsComeWhereBothSidesWantThem() throws IOException {
        Path file = Files.writeString(app.resolve("program"), "x");
        assumeTrue(OwnerApplier.canPreserve(), "only root can give files away");
        Files.setAttribute(file, "unix:uid", 4711);
        Files.setAttribute(file, "unix:gid", 4712);
        Files.setAttribute(file, "unix:mode", 04755);

        Passage.of(app, "with", 0, true).completeWithOwners(in);
        assertThatThrownBy(() -> Passage.of(app, "refused", 0, true).complete(in))
                .hasMessageContaining("banyan.bulk.receive-owners");
        Passage.of(app, "without", 0, false).completeWithOwners(in);

        assertThat(Files.readAttributes(in.resolve("with").resolve("program"), "unix:uid,gid"))
                .containsEntry("uid", 4711)
                .containsEntry("gid", 4712);
        assertThat(FileStatus.of(in.resolve("with").resolve("program")).mode()).isEqualTo(04755);
        assertThat(Files.getAttribute(in.resolve("without/program"), "unix:uid"))
                .isEqualTo(0);
        assertThat(FileStatus.of(in.resolve("without/program")).mode()).isEqualTo(0755);
    }

    @Test
    void whatCannotBeSentIsNamed() throws Exception {
        assumeTrue(new ProcessBuilder("mkfifo", app.resolve("pipe").toString())
                        .start()
                        .waitFor()
                == 0);
        Files.setAttribute(Files.writeString(app.resolve("program"), "x"), "unix:mode", 04755);

        Passage passage = Passage.of(app);
        passage.complete(in);

        assertThat(passage.sent.notes())
                .containsExactly(
                        "not sent, since they are sockets, pipes or devices: pipe",
                        "not sent: the setuid and setgid bits of 1 file; --owner sends them");
        assertThat(in.resolve("app").resolve("pipe")).doesNotExist();
    }

    @Test
    void aFileThatChangesWhileItIsSentEndsTheTransfer() throws IOException {
        Files.writeString(app.resolve("file"), "old");
        Passage passage = Passage.of(app);
        Files.writeString(app.resolve("file"), "newer");

        assertThatThrownBy(() -> passage.complete(in))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("the file file in " + app.toRealPath() + " changed");
        assertThat(in.resolve("app")).doesNotExist();
    }

    @Test
    void aDirectoryOfSomebodyElseWithSuchANameStays() throws IOException {
        Path own = Files.createDirectory(in.resolve(".notes.versions"));
        Files.writeString(own.resolve("mine"), "x");
        Files.writeString(own.resolve("mine.removed"), "x");

        Passage.receiver(FileOpener.SYSTEM).pruneAndIdentifyAll(in);

        assertThat(own.resolve("mine")).exists();
        assertThat(own.resolve("mine.removed")).exists();
    }

    @Test
    void nothingIsWrittenThroughALinkInPlaceOfTheVersions() throws IOException {
        Path elsewhere = Files.createDirectory(temp.resolve("elsewhere"));
        Files.createSymbolicLink(in.resolve("app.versions"), elsewhere);
        Files.createSymbolicLink(in.resolve(".app.versions"), elsewhere);

        assertThatThrownBy(() -> send(1, 0)).hasMessageContaining("is a symbolic link; remove the link");
        assertThat(elsewhere).isEmptyDirectory();
    }

    @Test
    void theRealPathHasNoHiddenPartAndIsOpenToOtherUsers() throws IOException {
        send(1, 0);

        assertThat(in.resolve("app").toRealPath()).isEqualTo(in.toRealPath().resolve("app.versions/1/files"));
        for (String directory : List.of("app.versions", "app.versions/1")) {
            assertThat(FileStatus.of(in.resolve(directory)).mode()).isEqualTo(0755);
        }
    }

    @Test
    void versionsAreHiddenIfSomethingElseHasTheNameOfTheirDirectory() throws IOException {
        Path foreign = Files.createDirectories(in.resolve("app.versions/7.removed"));
        send(1, 0);
        send(2, 0);
        versions.prune(Instant.now().plus(Duration.ofMinutes(11)), Pins.NONE, List.of());

        assertThat(Files.readSymbolicLink(in.resolve("app"))).isEqualTo(Path.of(".app.versions/2/files"));
        assertThat(numbers()).containsExactly(2);
        assertThat(foreign).exists();
    }

    @Test
    void aHiddenNameSharesNoVersionsWithItsVisibleNamesake() throws IOException {
        Passage.of(app, ".app", 0).complete(in);
        send(1, 0);

        assertThat(HeldVersion.listIn(in, Optional.empty()))
                .extracting(HeldVersion::name)
                .containsExactly(".app", "app");
    }

    @Test
    void removingTheLinkRemovesAllVersionsInTheEnd() throws IOException {
        send(1, 1);
        Files.delete(in.resolve("app"));

        versions.prune(Instant.now().plus(Duration.ofMinutes(11)), Pins.NONE, List.of());

        assertThat(in).isEmptyDirectory();
    }

    @Test
    void aNameThatLeavesNoRoomForItsVersionsIsRefusedAtOnce() throws IOException {
        Passage passage = Passage.of(app, "a".repeat(246), 0);

        assertThatThrownBy(() -> passage.open(in, FileOpener.SYSTEM))
                .hasMessageContaining("its name has 246 bytes, the maximum is 245");
        Passage.of(app, "a".repeat(245), 0).complete(in);
    }

    @Test
    void aFileDoesNotTakeTheNameOfADirectoryThatCameMeanwhile() throws IOException {
        IncomingFile file =
                IncomingFile.open(in, "app", "transfer", 1, 1, FileOpener.SYSTEM, DiskBudget.withoutLimits());
        file.write(0, Unpooled.wrappedBuffer(new byte[1]));
        send(1, 0);

        assertThatThrownBy(() -> file.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS))
                .hasMessageContaining("a directory was received under this name");
        file.discard();
        assertThat(in.resolve("app").resolve("file")).hasContent("version 1");
    }

    @Test
    void linksSayWhatTheySaid() throws IOException {
        Files.createSymbolicLink(app.resolve("absolute"), Path.of("/a/../b"));
        Files.createSymbolicLink(app.resolve("bytes"), RawNames.toPath("/\u00FF/../b"));
        Files.createSymbolicLink(app.resolve("relative"), Path.of("a/../../b"));

        Passage.of(app).complete(in);

        for (String name : List.of("absolute", "bytes", "relative")) {
            assertThat(Files.readSymbolicLink(in.resolve("app").resolve(name)))
                    .isEqualTo(Files.readSymbolicLink(app.resolve(name)));
        }
    }

    @Test
    void filesHaveTheirLengthAndTimeThoughTheyEndWithZerosOrAreWrittenAgain() throws IOException {
        Files.write(app.resolve("hole-in-one-chunk"), Arrays.copyOf(new byte[] {1}, 9000));
        Files.writeString(app.resolve("long"), "x".repeat(3 * Passage.CHUNK_BYTES));
        Passage passage = Passage.of(app);
        IncomingFile store = passage.open(in, FileOpener.SYSTEM);
        for (int index = 0; index < passage.header.chunkCount(); index++) {
            passage.bring(index, store);
        }
        passage.bring(0, store);
        store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();

        assertThat(SampleTree.listing(in.resolve("app"))).isEqualTo(SampleTree.listing(app));
    }

    @Test
    void aFileThatAnotherProgramRemovesIsNotReplacedByZeros() throws IOException {
        Files.writeString(app.resolve("file"), "content");
        Passage passage = Passage.of(app);
        IncomingFile store = passage.open(in, FileOpener.SYSTEM);
        for (int index : passage.chunks(1)) {
            passage.bring(index, store);
        }
        try (Stream<Path> all = Files.walk(in)) {
            Files.delete(all.filter(path -> path.endsWith("file")).findFirst().orElseThrow());
        }

        assertThatThrownBy(() -> store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS))
                .hasMessageContaining("was removed by another program");
        store.discard();
        assertThat(in.resolve("app")).doesNotExist();
    }

    /** As for a node that is not root: it may write to no file that is read-only. */
    @Test
    void neighboursThatReadWhileItIsFinishedChangeNoModes() throws IOException {
        Files.writeString(app.resolve("file"), "content");
        Files.setPosixFilePermissions(app.resolve("file"), PosixFilePermissions.fromString("r--r--r--"));
        Passage passage = Passage.of(app);
        AtomicReference<IncomingFile> reader = new AtomicReference<>();
        FileOpener opener = new FileOpener() {
            @Override
            public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                    throws IOException {
                boolean writes = options.contains(StandardOpenOption.WRITE);
                IncomingFile store = reader.get();
                if (writes && store != null && path.endsWith("table")) {
                    store.read(0, passage.header.chunkLength(0), Unpooled.buffer(Passage.CHUNK_BYTES));
                }
                if (writes
                        && Files.exists(path)
                        && !Files.getPosixFilePermissions(path).contains(PosixFilePermission.OWNER_WRITE)) {
                    throw new AccessDeniedException(path.toString());
                }
                return FileOpener.SYSTEM.open(path, options, attributes);
            }
        };
        IncomingFile store = passage.open(in, opener);
        reader.set(store);

        passage.complete(store);

        assertThat(Files.getPosixFilePermissions(in.resolve("app").resolve("file")))
                .isEqualTo(PosixFilePermissions.fromString("r--r--r--"));
    }

    @Test
    void aFileSystemWithACoarserClockHasNotChangedTheFile() throws IOException {
        Path file = Files.writeString(app.resolve("file"), "content");
        Instant told = Instant.parse("2024-01-01T00:00:01.123456789Z");
        Files.setLastModifiedTime(file, FileTime.from(told));
        Passage passage = Passage.of(app);

        for (String time : List.of("01.123456700Z", "01.120Z", "01Z")) {
            Files.setLastModifiedTime(file, FileTime.from(Instant.parse("2024-01-01T00:00:" + time)));
            assertThat(passage.chunk(0).isReadable()).isTrue();
        }
        for (String time : List.of("01.123456Z", "01.130Z", "00Z", "02Z")) {
            Files.setLastModifiedTime(file, FileTime.from(Instant.parse("2024-01-01T00:00:" + time)));
            assertThatThrownBy(() -> passage.chunk(0)).hasMessageContaining("it was modified at");
        }
    }
}
