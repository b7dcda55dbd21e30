package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a later life of a node, or a later transfer, finds of an unfinished copy. A crash is a copy of the files as they lie on disk. */
class ResumeFileTest {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int IDENTITY_BYTES = 64;
    private static final TransferHeader HEADER = header("file", 300L * CHUNK_BYTES + 5, CHUNK_BYTES, 1);

    @TempDir
    Path root;

    private Path before;
    private Path directory;

    private static TransferHeader header(String name, long fileBytes, int chunkBytes, long incarnation) {
        return new TransferHeader(
                new TransferId("s", incarnation, 1),
                new NodeId("s", incarnation, "127.0.0.1:1"),
                name,
                fileBytes,
                FileMetadata.UNKNOWN,
                chunkBytes,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
    }

    /** Chunks 0, 1 and the last were written; the node has died. */
    @BeforeEach
    void crash() throws IOException {
        before = Files.createDirectory(root.resolve("before"));
        directory = Files.createDirectory(root.resolve("after"));
        IncomingFile store = open(before, HEADER);
        for (int index : new int[] {0, 1, 300}) {
            write(store, index);
        }
        for (Path file : files(before)) {
            Files.copy(file, directory.resolve(file.getFileName()));
        }
        store.discard();
    }

    @Test
    void whatWasClaimedIsFoundWithItsPages() throws IOException {
        IncomingFile store = open(directory, HEADER);
        PartialCopy earlier = store.earlierCopy().orElseThrow();
        assertThat(earlier.claimed().stream()).containsExactly(0, 1, 300);
        assertThat(earlier.pages()).containsOnlyKeys(0, 4);
        assertThat(earlier.pages().get(0)).isEqualTo(page(0));
        assertThat(earlier.pages().get(4)).isEqualTo(page(4));
        ByteBuf into = Unpooled.buffer(CHUNK_BYTES);
        store.read(CHUNK_BYTES, CHUNK_BYTES, into);
        assertThat(into).isEqualTo(chunk(1));
        store.close();
    }

    /** The node was killed when the copy of a read-only file had its mode, and not its name yet. */
    @Test
    void aCopyThatIsReadOnlyAlreadyIsTakenUp() throws IOException {
        Files.setPosixFilePermissions(part(), PosixFilePermissions.fromString("r--r--r--"));
        // As the system does, unless this user is root.
        FileOpener strict = (path, options, attributes) -> {
            if (Files.exists(path) && !Files.getPosixFilePermissions(path).contains(PosixFilePermission.OWNER_WRITE)) {
                throw new AccessDeniedException(path.toString());
            }
            return FileOpener.SYSTEM.open(path, options, attributes);
        };

        IncomingFile store =
                Destination.of(directory, HEADER, new NoDirectories(), strict).open(true);

        assertThat(store.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 1, 300);
        store.close();
    }

    /** Earlier versions of Banyan left such. */
    @Test
    void aCopyThatOthersCouldReadIsTakenUpAndClosedToThem() throws IOException {
        for (Path file : files(directory)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        }
        IncomingFile store = open(directory, HEADER);
        assertThat(store.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 1, 300);
        assertThat(files(directory))
                .hasSize(2)
                .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .isEqualTo("rw-------"));
        assertThat(LockedFile.open(part(), FileOpener.SYSTEM))
                .as("it is still locked")
                .isEmpty();
        store.close();
    }

    @Test
    void zerosThatWereNeverWrittenAreFoundByALaterLife() throws IOException {
        IncomingFile store = open(before, HEADER);
        write(store, 0);
        ByteBuf zeros = Unpooled.wrappedBuffer(new byte[CHUNK_BYTES]);
        store.write(200L * CHUNK_BYTES, zeros);
        store.recordChunk(200, () -> page(3));
        store.closeForResumption();
        IncomingFile again = open(before, HEADER);
        assertThat(again.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 200);
        ByteBuf into = Unpooled.buffer(CHUNK_BYTES);
        again.read(200L * CHUNK_BYTES, CHUNK_BYTES, into);
        assertThat(into).isEqualTo(zeros);
        again.discard();
    }

    @Test
    void whatIsKeptTwiceIsStillThere() throws IOException {
        IncomingFile store = open(directory, HEADER);
        write(store, 7);
        store.closeForResumption();
        IncomingFile again = open(directory, HEADER);
        assertThat(again.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 1, 7, 300);
        again.closeForResumption();
        assertThat(names())
                .containsExactly(
                        part().getFileName().toString(), state().getFileName().toString());
    }

    @Test
    void nothingIsKeptOfACopyWithoutAChunk() throws IOException {
        IncomingFile store = open(before, HEADER);
        assertThat(store.earlierCopy()).isEmpty();
        store.closeForResumption();
        assertThat(before).isEmptyDirectory();
    }

    @Test
    void aFinishedOrDiscardedCopyLeavesNoState() throws IOException {
        TransferHeader small = header("small", 1, CHUNK_BYTES, 1);
        IncomingFile store = open(before, small);
        store.write(0, Unpooled.wrappedBuffer(new byte[1]));
        store.recordChunk(0, () -> new byte[64]);
        store.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(files(before)).extracting(Path::getFileName).containsExactly(Path.of("small"));

        open(directory, HEADER).discard();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aLaterTransferOfTheFileFindsTheChunksAndNoPages() throws IOException {
        TransferHeader later = header("file", HEADER.fileBytes(), CHUNK_BYTES, 2);
        IncomingFile store = open(directory, later);
        assertThat(store.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 1, 300);
        assertThat(store.earlierCopy().orElseThrow().pages()).isEmpty();
        store.recordChunk(1, () -> page(0));
        store.closeForResumption();

        IncomingFile again = open(directory, later);
        assertThat(again.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 1, 300);
        assertThat(again.earlierCopy().orElseThrow().pages()).as("its own").containsOnlyKeys(0);
        again.closeForResumption();
        IncomingFile previous = open(directory, HEADER);
        assertThat(previous.earlierCopy().orElseThrow().pages())
                .as("what is left of its")
                .containsOnlyKeys(4);
        previous.close();
        assertThat(names()).hasSize(2);
    }

    @Test
    void chunksOfAnotherSizeAreFoundWhereTheyLieInThoseThatAreClaimed() throws IOException {
        IncomingFile once = open(directory, HEADER);
        write(once, 7);
        once.closeForResumption();
        IncomingFile twice = open(directory, header("file", HEADER.fileBytes(), 2 * CHUNK_BYTES, 2));
        assertThat(twice.earlierCopy().orElseThrow().claimed().stream())
                .as("0 with 1, and 300, which is the last; 7 lacks 6")
                .containsExactly(0, 150);
        assertThat(twice.earlierCopy().orElseThrow().pages()).isEmpty();
        twice.closeForResumption();

        IncomingFile again = open(directory, HEADER);
        assertThat(again.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 1, 300);
        again.close();
        assertThat(names()).hasSize(2);
    }

    @Test
    void aFileOfAnotherSizeOrSourceBeginsAnewBesideIt() throws IOException {
        TransferHeader otherSource = new TransferHeader(
                new TransferId("t", 1, 1),
                new NodeId("t", 1, "127.0.0.1:1"),
                HEADER.fileName(),
                HEADER.fileBytes(),
                HEADER.metadata(),
                CHUNK_BYTES,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        for (TransferHeader other : List.of(otherSource, header("file", HEADER.fileBytes() + 1, CHUNK_BYTES, 1))) {
            IncomingFile store = open(directory, other);
            assertThat(store.earlierCopy()).as(other.partialCopyKey()).isEmpty();
            store.discard();
        }
        assertThat(part()).hasSize(HEADER.fileBytes());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 63, 64, 100})
    void aStateCutShortBeginsAnew(long bytes) throws IOException {
        truncate(state(), bytes);
        assertBeginsAnew(HEADER);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 14, 20, 49, 52})
    void aFlippedBitInTheIdentityBeginsAnew(int at) throws IOException {
        flip(state(), at);
        assertBeginsAnew(HEADER);
    }

    @Test
    void garbageBeginsAnew() throws IOException {
        byte[] garbage = new byte[(int) Files.size(state())];
        Arrays.fill(garbage, (byte) 1);
        Files.write(state(), garbage);
        assertBeginsAnew(HEADER);
    }

    @Test
    void aTornPageIsLeftOutAndItsChunksStayClaimed() throws IOException {
        flip(state(), IDENTITY_BYTES + 301 + 17);
        IncomingFile store = open(directory, HEADER);
        assertThat(store.earlierCopy().orElseThrow().claimed().stream()).containsExactly(0, 1, 300);
        assertThat(store.earlierCopy().orElseThrow().pages()).containsOnlyKeys(4);
        store.close();
    }

    @Test
    void aTemporaryFileLongerThanTheFileBeginsAnew() throws IOException {
        try (FileChannel channel = FileChannel.open(part(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(1), HEADER.fileBytes());
        }
        assertBeginsAnew(HEADER);
    }

    @Test
    void aStateWithoutTheTemporaryFileBeginsAnew() throws IOException {
        Files.delete(part());
        assertBeginsAnew(HEADER);
    }

    @Test
    void aDirectoryInPlaceOfTheStateIsReplaced() throws IOException {
        Files.delete(state());
        Files.createDirectory(state());
        assertBeginsAnew(HEADER);
        assertThat(state()).isRegularFile();
    }

    @Test
    void aSymbolicLinkInPlaceOfTheStateIsReplacedAndItsTargetUntouched() throws IOException {
        Path elsewhere = root.resolve("elsewhere");
        Files.move(state(), elsewhere);
        byte[] content = Files.readAllBytes(elsewhere);
        Files.createSymbolicLink(state(), elsewhere);
        assertBeginsAnew(HEADER);
        assertThat(Files.isSymbolicLink(state())).isFalse();
        assertThat(elsewhere).hasBinaryContent(content);
    }

    @Test
    void aDirectoryWithSomethingInItCostsTheResumptionAndNotTheTransfer() throws IOException {
        Files.delete(state());
        Files.createDirectories(state().resolve("full"));
        IncomingFile store = open(directory, HEADER);
        assertThat(store.earlierCopy()).isEmpty();
        write(store, 0);
        store.closeForResumption();
        assertThat(part()).doesNotExist();
    }

    @Test
    void aFullDiskForTheStateCostsTheResumptionAndNotTheTransfer() throws IOException {
        FileOpener full = (path, options, attributes) -> path.toString().endsWith(".state")
                ? FullDisk.withRoomFor(200).open(path, options, attributes)
                : FileOpener.SYSTEM.open(path, options, attributes);
        IncomingFile store =
                Destination.of(before, HEADER, new NoDirectories(), full).open(true);
        write(store, 0);
        write(store, 1);
        ByteBuf into = Unpooled.buffer(CHUNK_BYTES);
        store.read(0, CHUNK_BYTES, into);
        assertThat(into).isEqualTo(chunk(0));
        store.closeForResumption();
        assertThat(before).isEmptyDirectory();
    }

    @Test
    void aCopyThatSomebodyElseWritesIsNotTouchedAndTheNextBeginsAnewBesideIt() throws IOException {
        IncomingFile first = open(directory, HEADER);
        byte[] state = Files.readAllBytes(state());
        IncomingFile second = open(directory, HEADER);
        assertThat(second.earlierCopy()).isEmpty();
        write(second, 7);
        assertThat(state()).hasBinaryContent(state);
        assertThat(part()).hasSize(HEADER.fileBytes());

        first.discard();
        second.closeForResumption();
        IncomingFile next = open(directory, HEADER);
        assertThat(next.earlierCopy().orElseThrow().claimed().stream())
                .as("what is there, before a new one")
                .containsExactly(7);
        next.discard();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void moreCopiesThanItsBoundAreRefused() throws IOException {
        List<IncomingFile> copies = new ArrayList<>();
        for (int number = 0; number < PartialCopyPaths.COPIES_MAX; number++) {
            copies.add(open(directory, HEADER));
        }
        assertThatThrownBy(() -> open(directory, HEADER))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(Kind.IN_USE))
                .hasMessageContaining("its own receive directory");
        for (IncomingFile copy : copies) {
            copy.discard();
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aFinishedCopyThatIsStillReadLeavesItsNameToTheNext() throws IOException {
        TransferHeader small = header("small", 1, CHUNK_BYTES, 1);
        IncomingFile finished = open(before, small);
        finished.write(0, Unpooled.wrappedBuffer(new byte[1]));
        finished.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        IncomingFile next = open(before, small);
        finished.close();
        IncomingFile third = open(before, small);
        assertThat(PartialCopyPaths.of(before, small, small.partialCopyKey(), 0).part())
                .as("that of the next")
                .exists();
        assertThat(PartialCopyPaths.of(before, small, small.partialCopyKey(), 1).part())
                .as("that of the third")
                .exists();
        next.discard();
        third.discard();
        assertThat(files(before)).extracting(Path::getFileName).containsExactly(Path.of("small"));
    }

    @Test
    void onlyWhatIsMissingMustHaveRoom() throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        int chunkBytes = TransferHeader.CHUNK_BYTES_MAX;
        long chunks = free / chunkBytes + 3;
        TransferHeader huge = header("huge", chunks * chunkBytes, chunkBytes, 1);
        assertThatThrownBy(() -> open(directory, huge)).hasMessageContaining("disk full");
        assertThat(names()).as("nothing is left of what has no room").noneMatch(name -> name.startsWith(".huge"));

        PartialCopyPaths name = PartialCopyPaths.of(directory, huge, huge.partialCopyKey(), 0);
        Files.createFile(name.part());
        ResumeFile claims = ResumeFile.open(name.state(), huge, FileOpener.SYSTEM);
        claims.reset();
        for (int index = 0; index < chunks / 2; index++) {
            int page = huge.pageOf(index);
            claims.claim(index, () -> new byte[huge.pageBytes(page)]);
        }
        claims.close();
        IncomingFile store = open(directory, huge);
        assertThat(store.earlierCopy().orElseThrow().claimed().cardinality()).isEqualTo((int) (chunks / 2));
        store.discard();
    }

    @Test
    void theLongestNameHasRoomForBothFiles() throws IOException {
        TransferHeader longest = header("ä".repeat(127) + "x", HEADER.fileBytes(), CHUNK_BYTES, 1);
        IncomingFile store = open(before, longest);
        write(store, 0);
        store.closeForResumption();
        assertThat(files(before)).hasSize(2);
    }

    /** Nobody knows how long it will be, so its state has another layout than that of a file, and grows with it. */
    @Test
    void theStateOfAStreamGrowsWithIt() throws IOException {
        long most = 1L << 33;
        TransferHeader stream = new TransferHeader(
                HEADER.id(),
                HEADER.source(),
                "stream",
                most,
                FileMetadata.UNKNOWN,
                CHUNK_BYTES,
                1,
                RecipientSet.ALL,
                new TransferKind.Piped(most, 0));
        IncomingFile store = open(before, stream);
        Path state =
                PartialCopyPaths.of(before, stream, stream.partialCopyKey(), 0).state();
        assertThat(state).hasSize(IDENTITY_BYTES);
        for (int index : new int[] {0, 1, 3}) {
            store.write((long) index * CHUNK_BYTES, chunk(index));
            store.recordChunk(index, () -> streamPage(index));
        }
        assertThat(state).hasSize(IDENTITY_BYTES + 4 * 65);
        store.closeForResumption();

        IncomingFile again = open(before, stream);
        PartialCopy earlier = again.earlierCopy().orElseThrow();
        assertThat(earlier.claimed().stream()).containsExactly(0, 1, 3);
        assertThat(earlier.pages()).containsOnlyKeys(0, 1, 3);
        assertThat(earlier.pages().get(3)).isEqualTo(streamPage(3));
        again.setFinalLength(3L * CHUNK_BYTES + 5);
        again.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
        again.close();
        assertThat(before.resolve("stream")).hasSize(3L * CHUNK_BYTES + 5);
        assertThat(state).doesNotExist();
    }

    private static byte[] streamPage(int index) {
        byte[] digest = new byte[TransferHeader.DIGEST_BYTES];
        Arrays.fill(digest, (byte) (index + 7));
        return digest;
    }

    private void assertBeginsAnew(TransferHeader header) throws IOException {
        IncomingFile store = open(directory, header);
        assertThat(store.earlierCopy()).isEmpty();
        assertThat(part()).isEmptyFile();
        store.write(2L * header.chunkBytes(), Unpooled.wrappedBuffer(new byte[header.chunkBytes()]));
        store.recordChunk(2, () -> new byte[header.pageBytes(0)]);
        store.closeForResumption();
        IncomingFile again = open(directory, header);
        assertThat(again.earlierCopy().orElseThrow().claimed().stream()).containsExactly(2);
        again.close();
    }

    private static IncomingFile open(Path into, TransferHeader header) throws StoreException {
        return Destination.of(into, header, new NoDirectories(), FileOpener.SYSTEM)
                .open(true);
    }

    private static void write(IncomingFile store, int index) throws StoreException {
        store.write((long) index * CHUNK_BYTES, chunk(index));
        store.recordChunk(index, () -> page(index / TransferHeader.CHUNKS_PER_PAGE_MAX));
    }

    private static ByteBuf chunk(int index) {
        byte[] bytes = new byte[index == 300 ? 5 : CHUNK_BYTES];
        Arrays.fill(bytes, (byte) (index + 1));
        return Unpooled.wrappedBuffer(bytes);
    }

    private static byte[] page(int page) {
        byte[] digests = new byte[HEADER.pageBytes(page)];
        Arrays.fill(digests, (byte) (page + 9));
        return digests;
    }

    private Path part() throws StoreException {
        return PartialCopyPaths.of(directory, HEADER, HEADER.partialCopyKey(), 0)
                .part();
    }

    private Path state() throws StoreException {
        return PartialCopyPaths.of(directory, HEADER, HEADER.partialCopyKey(), 0)
                .state();
    }

    private List<String> names() throws IOException {
        return files(directory).stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }

    private static List<Path> files(Path in) throws IOException {
        try (Stream<Path> files = Files.list(in)) {
            return files.sorted().toList();
        }
    }

    private static void truncate(Path file, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
        }
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 4;
        Files.write(file, bytes);
    }
}
