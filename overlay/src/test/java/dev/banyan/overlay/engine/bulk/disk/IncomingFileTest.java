package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class IncomingFileTest {
    @TempDir
    Path directory;

    @Test
    void theFileAppearsOnlyWhenItIsFinished() throws IOException {
        IncomingFile store = open("a.txt", 10);
        write(store, 5, "world");
        write(store, 0, "hello");
        assertThat(names()).containsExactly(".a.txt.t1.part");

        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();

        assertThat(names()).containsExactly("a.txt");
        assertThat(directory.resolve("a.txt")).hasContent("helloworld");
    }

    @Test
    void storedChunksCanBeReadBeforeAndAfterFinishing() throws IOException {
        IncomingFile store = open("a", 5);
        write(store, 0, "hello");
        assertThat(read(store, 1, 3)).isEqualTo("ell");
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        assertThat(read(store, 0, 5)).isEqualTo("hello");
        store.close();
    }

    @Test
    void aFinishedFileThatWasChangedSinceIsNotReadAsIfItWereWhatCame() throws IOException {
        IncomingFile store = open("a", 5);
        write(store, 0, "hello");
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        Files.writeString(directory.resolve("a"), "HELLO");
        Files.setLastModifiedTime(directory.resolve("a"), FileTime.from(Instant.EPOCH));
        assertThatThrownBy(() -> read(store, 0, 5)).hasMessageContaining("changed");
        store.close();
    }

    @Test
    void writesBuffersOfSeveralPartsAndLeavesTheirIndices() throws IOException {
        IncomingFile store = open("a", 6);
        ByteBuf bytes = Unpooled.wrappedBuffer(
                Unpooled.copiedBuffer("xxab", StandardCharsets.UTF_8),
                Unpooled.directBuffer().writeBytes("cdef".getBytes(StandardCharsets.UTF_8)));
        bytes.skipBytes(2);
        store.write(0, bytes);
        assertThat(bytes.readableBytes()).isEqualTo(6);
        bytes.release();
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(directory.resolve("a")).hasContent("abcdef");
    }

    @Test
    void anEmptyFileIsFinishedWithoutAWrite() throws IOException {
        IncomingFile store = open("empty", 0);
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(directory.resolve("empty")).isEmptyFile();
    }

    @Test
    void theFileHasTheModeAndTheTimeOfTheOriginal() throws IOException {
        Path original = Files.writeString(directory.resolve("original"), "hello");
        Assumptions.assumeTrue(Files.getFileStore(directory).supportsFileAttributeView("posix"));
        Files.setPosixFilePermissions(original, PosixFilePermissions.fromString("r-xr-x--x"));
        Files.setLastModifiedTime(original, FileTime.from(1_234_567_890_123_456_789L, TimeUnit.NANOSECONDS));
        SourceFile source = SourceFile.open(original, FileOpener.SYSTEM);
        source.close();
        IncomingFile store = open("copy", 5);
        write(store, 0, "hello");

        store.finish(source.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();

        Path copy = directory.resolve("copy");
        assertThat(source.metadata()).isEqualTo(new FileMetadata(0551, 1_234_567_890_123_456_789L));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)))
                .isEqualTo("r-xr-x--x");
        assertThat(Files.getLastModifiedTime(copy)).isEqualTo(Files.getLastModifiedTime(original));
    }

    @Test
    void aFileOfUnknownTraitsHasThoseThatTheReceiverGivesIt() throws IOException {
        Instant before = Instant.now().minusSeconds(60);
        IncomingFile store = open("copy", 0);
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(Files.getLastModifiedTime(directory.resolve("copy")).toInstant())
                .isAfter(before);
    }

    @Test
    void aReaderFindsTheOldOrTheNewFileAndNeverNone() throws Exception {
        Path target = directory.resolve("a");
        byte[] old = filled(100_000, 'o');
        byte[] fresh = filled(100_000, 'n');
        Files.write(target, old);
        AtomicBoolean done = new AtomicBoolean();
        AtomicReference<Throwable> wrong = new AtomicReference<>();
        Thread reader = new Thread(() -> {
            while (!done.get() && wrong.get() == null) {
                try {
                    byte[] seen = Files.readAllBytes(target);
                    if (!Arrays.equals(seen, old) && !Arrays.equals(seen, fresh)) {
                        wrong.set(new AssertionError("a mixture of " + seen.length + " bytes"));
                    }
                } catch (IOException e) {
                    wrong.set(e);
                }
            }
        });
        reader.start();
        for (int round = 0; round < 20; round++) {
            IncomingFile store = open("a", fresh.length);
            store.write(0, Unpooled.wrappedBuffer(round % 2 == 0 ? fresh : old));
            store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
            store.close();
        }
        done.set(true);
        reader.join();
        assertThat(wrong.get()).isNull();
    }

    @Test
    void aDiscardedFileLeavesNothingAndKeepsTheOldOne() throws IOException {
        Files.writeString(directory.resolve("a"), "old");
        IncomingFile store = open("a", 5);
        write(store, 0, "new");
        store.discard();
        store.discard();
        assertThat(names()).containsExactly("a");
        assertThat(directory.resolve("a")).hasContent("old");
    }

    @Test
    void discardingAfterTheFinishKeepsTheFile() throws IOException {
        IncomingFile store = open("a", 3);
        write(store, 0, "new");
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        IncomingFile next = open("a", 3);
        store.discard();
        assertThat(names()).containsExactly(".a.t1.part", "a");
        next.discard();
        assertThat(names()).containsExactly("a");
    }

    @Test
    void aFileThatAnotherProgramHasCutOrLengthenedIsNotFinished() throws IOException {
        for (String changed : List.of("ne", "longer")) {
            IncomingFile store = open("a", 3);
            write(store, 0, "new");
            Files.writeString(directory.resolve(".a.t1.part"), changed);
            assertThatThrownBy(() -> store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS))
                    .hasMessageContaining("it has " + changed.length() + " bytes")
                    .hasMessageContaining("another program");
            store.discard();
        }
        IncomingFile store = open("a", 3);
        store.discard();
        assertThat(names()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".",
                "..",
                "../a",
                "/etc/passwd",
                "a/b",
                "a\\b",
                "..\\a",
                "C:\\a",
                "a\0b",
                "a\nb",
                "a\u001b[2Jb",
                "\ud800x",
                "a/",
                "./a"
            })
    void namesThatCouldLeaveTheDirectoryAreRefused(String name) throws IOException {
        assertFails(Kind.NAME_REFUSED, () -> open(name, 1));
        assertThat(names()).isEmpty();
    }

    @Test
    void namesThatDifferOnlyInCaseAreTwoFilesWhereTheFileSystemTellsThemApart() throws IOException {
        finished("Makefile");
        Assumptions.assumeFalse(Files.exists(directory.resolve("makefile")), "this file system does not");
        finished("makefile");
        finished("Makefile");
        assertThat(names()).containsExactly("Makefile", "makefile");
    }

    private void finished(String name) throws IOException {
        IncomingFile store = open(name, 0);
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
    }

    @Test
    void nobodyElseCanReadAFileBeforeItIsComplete() throws IOException {
        Assumptions.assumeTrue(Files.getFileStore(directory).supportsFileAttributeView("posix"));
        Path ordinary = Files.createFile(directory.resolve("ordinary"));
        for (FileMetadata metadata : List.of(FileMetadata.UNKNOWN, new FileMetadata(0640, 0))) {
            IncomingFile store = open("a", 3);
            write(store, 0, "new");
            assertThat(mode(directory.resolve(".a.t1.part"))).isEqualTo("rw-------");
            store.finish(metadata, CommitListener.NONE, CommitGuard.ALWAYS);
            store.close();
            assertThat(mode(directory.resolve("a"))).isEqualTo(metadata.hasMode() ? "rw-r-----" : mode(ordinary));
        }
        assertThat(names()).containsExactly("a", "ordinary");
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void aDirectoryThatCannotBeSyncedIsLoggedOnceAndFailsNoFile() throws IOException {
        FileOpener unsynced =
                (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options, attributes)) {
                    @Override
                    public void force(boolean metaData) throws IOException {
                        if (path.equals(directory)) {
                            throw new IOException("Invalid argument");
                        }
                        super.force(metaData);
                    }
                };
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(AtomicFile.class);
        lines.start();
        logger.addAppender(lines);
        for (String name : List.of("a", "b")) {
            IncomingFile store = IncomingFile.open(directory, name, "t1", 3, 3, unsynced, DiskBudget.withoutLimits());
            write(store, 0, "new");
            store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
            store.close();
        }
        logger.detachAppender(lines);
        assertThat(names()).containsExactly("a", "b");
        assertThat(lines.list)
                .singleElement()
                .satisfies(line ->
                        assertThat(line.getFormattedMessage()).contains(directory.toString(), "Invalid argument"));
    }

    @Test
    void aNameLongerThanAFileSystemTakesIsRefusedAndTheLongestIsTaken() throws IOException {
        assertFails(Kind.NAME_REFUSED, () -> open("ä".repeat(128), 1));
        String longest = "ä".repeat(127) + "x";
        IncomingFile store = open(longest, 0);
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(names()).containsExactly(longest);
    }

    @Test
    void aNameThatIsADirectoryIsRefused() throws IOException {
        Files.createDirectory(directory.resolve("sub"));
        assertFails(Kind.NAME_REFUSED, () -> open("sub", 1));
    }

    @Test
    void aSymbolicLinkInPlaceOfTheFileIsReplacedAndItsTargetUntouched() throws IOException {
        Path outside = Files.writeString(directory.resolve("outside"), "secret");
        Path box = Files.createDirectory(directory.resolve("box"));
        Files.createSymbolicLink(box.resolve("a"), outside);
        IncomingFile store = IncomingFile.open(box, "a", "t1", 3, 3, FileOpener.SYSTEM, DiskBudget.withoutLimits());
        write(store, 0, "new");
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(outside).hasContent("secret");
        assertThat(Files.isSymbolicLink(box.resolve("a"))).isFalse();
        assertThat(box.resolve("a")).hasContent("new");
    }

    @Test
    void aSymbolicLinkInPlaceOfTheTemporaryFileIsNotFollowed() throws IOException {
        Path outside = Files.writeString(directory.resolve("outside"), "secret");
        Files.createSymbolicLink(directory.resolve(".a.t1.part"), outside);
        assertFails(Kind.IO, () -> open("a", 3));
        assertThat(outside).hasContent("secret");
    }

    @Test
    void aDirectoryThatIsMissingOrAFileIsNamedInTheReason() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        for (Path bad : List.of(directory.resolve("none"), file, file.resolve("below"))) {
            assertFails(
                            Kind.DIRECTORY_UNUSABLE,
                            () -> IncomingFile.open(
                                    bad, "a", "t1", 1, 1, FileOpener.SYSTEM, DiskBudget.withoutLimits()))
                    .hasMessageContaining(bad.toString());
        }
    }

    @Test
    void aDirectoryWithoutWritePermissionIsNamedInTheReason() throws IOException {
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-xr-xr-x"));
        try {
            Assumptions.assumeFalse(Files.isWritable(directory), "this user may write everywhere (root)");
            assertFails(Kind.DIRECTORY_UNUSABLE, () -> open("a", 1)).hasMessageContaining("is not writable");
        } finally {
            Files.setPosixFilePermissions(directory, before);
        }
    }

    @Test
    void aFileLargerThanTheFreeSpaceIsRefusedBeforeTheFirstByte() throws IOException {
        assertFails(Kind.DISK_FULL, () -> open("a", Long.MAX_VALUE)).hasMessageContaining("needs at least 9.2 EB");
        assertThat(names()).isEmpty();
    }

    @Test
    void aDiskThatFillsUpIsATypedFailureWithTheReason() throws IOException {
        IncomingFile store = IncomingFile.open(
                directory, "a", "t1", 10_000, 10_000, FullDisk.withRoomFor(6_000), DiskBudget.withoutLimits());
        store.write(0, Unpooled.wrappedBuffer(filled(5_000, 'a')));
        assertFails(Kind.DISK_FULL, () -> store.write(5_000, Unpooled.wrappedBuffer(filled(5_000, 'b'))))
                .hasMessageContaining("No space left on device")
                .hasMessageContaining("free some space");
        store.discard();
        assertThat(names()).isEmpty();
    }

    @Test
    void aFullDiskIsKnownInTheLanguageOfTheSystem() {
        Path full = Path.of("/dev/full");
        Assumptions.assumeTrue(Files.isWritable(full));
        assertThatThrownBy(() -> {
                    try (FileChannel file = FileChannel.open(full, StandardOpenOption.WRITE)) {
                        file.write(ByteBuffer.allocate(1));
                    } catch (IOException e) {
                        throw StoreException.of("write", full, e);
                    }
                })
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(Kind.DISK_FULL));
    }

    @Test
    void theSameTransferIsNotReceivedTwiceIntoOneDirectory() throws IOException {
        IncomingFile first = open("a", 3);
        write(first, 0, "one");
        assertFails(Kind.IN_USE, () -> open("a", 3)).hasMessageContaining("its own receive directory");
        first.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        first.close();
        assertThat(directory.resolve("a")).hasContent("one");
    }

    @Test
    void aTemporaryFileLeftByACrashIsTakenOverAndEmptied() throws IOException {
        Files.writeString(directory.resolve(".a.t1.part"), "left over and longer");
        IncomingFile store = open("a", 3);
        write(store, 0, "new");
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(directory.resolve("a")).hasContent("new");
    }

    @Test
    void aFileThatWasThereAlreadyIsSyncedToDiskBeforeItCounts() throws IOException {
        byte[] content = filled(5, 'a');
        Files.write(directory.resolve("a"), content);
        TransferHeader header = new TransferHeader(
                new TransferId("s", 1, 1),
                new NodeId("s", 1, "127.0.0.1:1"),
                "a",
                content.length,
                FileMetadata.UNKNOWN,
                TransferHeader.CHUNK_BYTES_MIN,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        List<String> synced = new ArrayList<>();
        FileOpener watched =
                (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options, attributes)) {
                    @Override
                    public void force(boolean metaData) throws IOException {
                        super.force(metaData);
                        synced.add(path.getFileName().toString());
                    }
                };
        IncomingFile store =
                Destination.of(directory, header, new NoDirectories(), watched).open(true);
        assertThat(store.existing().orElseThrow().verifyEquals(content)).isTrue();

        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();

        assertThat(synced).containsExactly("a", directory.getFileName().toString());
        assertThat(names()).containsExactly("a");
    }

    private IncomingFile open(String name, long sizeBytes) throws StoreException {
        return IncomingFile.open(
                directory, name, "t1", sizeBytes, sizeBytes, FileOpener.SYSTEM, DiskBudget.withoutLimits());
    }

    private static void write(IncomingFile store, long position, String text) throws StoreException {
        store.write(position, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    private static String read(IncomingFile store, long position, int length) throws StoreException {
        ByteBuf into = Unpooled.directBuffer(length);
        try {
            store.read(position, length, into);
            return into.toString(StandardCharsets.UTF_8);
        } finally {
            into.release();
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static byte[] filled(int length, char with) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) with);
        return bytes;
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertFails(Kind kind, ThrowingCallable call) {
        return assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}
