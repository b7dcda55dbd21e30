package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.FileAssertions.assertSameContent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.NoDirectories;
import dev.banyan.overlay.engine.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class TransferFileTest {
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int FILE_BYTES = 300 * CHUNK_BYTES + 3;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final TransferHeader header = new TransferHeader(
            new TransferId("s", 1, 1),
            new NodeId("s", 1, "127.0.0.1:1"),
            "file",
            FILE_BYTES,
            FileMetadata.UNKNOWN,
            CHUNK_BYTES,
            1,
            RecipientSet.ALL,
            TransferKind.File.UNORDERED);
    private final Pages pages = new Pages(header);

    @TempDir
    Path root;

    private Path original;
    private TransferFile source;
    private TransferFile copy;

    private static TransferFile.Storage storage(Path directory, Duration retention) {
        return new TransferFile.Storage(
                directory,
                new PartialCopyCleaner(retention, () -> Instant.EPOCH),
                new NoDirectories(),
                FileOpener.SYSTEM,
                DiskBudget.withoutLimits(),
                CommitGuard.ALWAYS);
    }

    @BeforeEach
    void copyEveryChunk() throws IOException {
        byte[] content = new byte[FILE_BYTES];
        new Random(1).nextBytes(content);
        original = Files.write(root.resolve("original"), content);
        source = TransferFile.original(header, SourceFile.open(original, FileOpener.SYSTEM), allocator);
        for (int page = 0; page < header.pageCount(); page++) {
            pages.hold(
                    page,
                    pages.encodeFromFingerprints(page, new PageHasher(header, source, page).hashRemainingChunks()));
        }
        copy = TransferFile.copy(header, storage(Files.createDirectory(root.resolve("in")), Duration.ZERO), allocator);
        for (int index = header.chunkCount() - 1; index >= 0; index--) {
            ByteBuf frame = source.read(index);
            assertThat(pages.verifierOf(index).matches(frame)).isTrue();
            copy.store(index, frame, () -> new byte[0]);
            frame.release();
        }
    }

    @Test
    void aCopyWithTheRightDigestGetsItsName() throws IOException {
        copy.verifyCopy(pages);
        copy.commit(CommitListener.NONE);
        copy.close();
        source.close();
        assertSameContent(root.resolve("in/file"), original);
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void aCopyWhoseFileDigestDiffersIsNotGivenItsName() throws IOException {
        ByteBuf last = Unpooled.copiedBuffer(pages.payload(1));
        int digestEnd = BulkCodec.INDEX_BYTES + header.pageBytes(1);
        last.setByte(digestEnd - 1, last.getByte(digestEnd - 1) ^ 1);
        pages.hold(1, last);
        assertThatThrownBy(() -> copy.verifyCopy(pages))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("digest of file");
        copy.close();
        assertThat(root.resolve("in")).isEmptyDirectory();
    }

    @Test
    void aCopyThatAnotherProgramHasRemovedSaysSo() throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("in"))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".part"))
                    .findAny()
                    .orElseThrow());
        }

        assertThatThrownBy(() -> copy.commit(CommitListener.NONE))
                .hasMessageContaining("another program has removed")
                .hasMessageNotContaining("Exception");
        copy.close();
    }

    @Test
    void anInvalidCopyStaysReadableAndIsNotKeptForResumption() throws IOException {
        Path directory = Files.createDirectory(root.resolve("resumable"));
        TransferFile invalid = TransferFile.forDownload(header, storage(directory, Duration.ofDays(1)), allocator);
        byte[] page = new byte[header.pageBytes(0)];
        invalid.storeContent(0, Unpooled.wrappedBuffer(new byte[CHUNK_BYTES]), () -> page);

        invalid.markInvalid();

        assertThat(invalid.read(0).release()).isTrue();
        invalid.closeKeepingPartialCopy();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aClosedCopyTakesNothing() throws IOException {
        copy.close();
        assertThatThrownBy(() -> copy.store(
                        0, Unpooled.buffer().writeZero(BulkCodec.INDEX_BYTES + CHUNK_BYTES), () -> new byte[0]))
                .isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> copy.read(0)).isInstanceOf(StoreException.class);
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void aChunkThatWasWrittenWithoutAChecksumIsReadBackToo() throws IOException {
        TransferFile direct = TransferFile.copy(
                header, storage(Files.createDirectory(root.resolve("direct")), Duration.ZERO), allocator);
        direct.open().write(0, Unpooled.wrappedBuffer(Files.readAllBytes(original)));
        direct.verifyCopy(pages);

        direct.open().write(CHUNK_BYTES, Unpooled.wrappedBuffer(new byte[] {1, 2, 3}));

        assertThatThrownBy(() -> direct.verifyCopy(pages))
                .hasMessageContaining("corrupted in the chunk at offset " + CHUNK_BYTES);
        direct.close();
    }

    @Test
    void aLargeCopyThatAnotherProgramHasModifiedIsReadBackAndRefused() throws IOException {
        int chunkBytes = 1 << 20;
        TransferHeader large = new TransferHeader(
                header.id(),
                header.source(),
                "large",
                20L * chunkBytes,
                FileMetadata.UNKNOWN,
                chunkBytes,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        Path zeros = Files.write(root.resolve("zeros"), new byte[20 * chunkBytes]);
        TransferFile from = TransferFile.original(large, SourceFile.open(zeros, FileOpener.SYSTEM), allocator);
        Pages digests = new Pages(large);
        digests.hold(0, digests.encodeFromFingerprints(0, new PageHasher(large, from, 0).hashRemainingChunks()));
        from.close();
        Path directory = Files.createDirectory(root.resolve("large"));
        TransferFile to = TransferFile.copy(large, storage(directory, Duration.ZERO), allocator);
        ByteBuf chunk = Unpooled.wrappedBuffer(new byte[chunkBytes]);
        to.storeContent(18, chunk, () -> digests.digests(0));
        try (Stream<Path> files = Files.list(directory)) {
            Path part = files.filter(file -> file.toString().endsWith(".part"))
                    .findAny()
                    .orElseThrow();
            if (FileModes.of(part) != FileModes.NONE) {
                assertThat(FileModes.of(part)).isEqualTo(0400);
            }
            FileModes.set(part, 0600);
            Instant before = FileStatus.changeTime(part);
            // The change time may be coarse.
            await().until(() ->
                    FileStatus.changeTime(Files.write(part, new byte[] {1})).isAfter(before));
        }
        to.storeContent(19, chunk, () -> digests.digests(0));

        assertThatThrownBy(() -> to.verifyCopy(digests)).hasMessageContaining("corrupted in the chunk at offset 0");
        to.close();
    }
}
