package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The source's digests, and the checks that they describe one version of its content. */
class PageHasherTest {
    private static final int CHUNK_BYTES = 16 * 1024;

    private final byte[] content = new byte[300 * CHUNK_BYTES + 5];

    @TempDir
    Path root;

    private Path path;
    private TransferHeader header;
    private ChangeTrackingReader watch;
    private TransferFile file;
    private Pages pages;

    @BeforeEach
    void write() throws IOException {
        new Random(1).nextBytes(content);
        path = Files.write(Files.createDirectory(root.resolve("tree")).resolve("file"), content);
    }

    @AfterEach
    void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    @Test
    void eachChunkHasItsSha256() throws Exception {
        open(false);
        hash(0, header.pageCount());

        assertThat(header.pageCount()).isGreaterThan(1);
        for (int index = 0; index <= 300; index++) {
            byte[] chunk = Arrays.copyOfRange(
                    content, index * CHUNK_BYTES, Math.min(content.length, (index + 1) * CHUNK_BYTES));
            assertThat(pages.digestOf(index))
                    .isEqualTo(MessageDigest.getInstance("SHA-256").digest(chunk));
        }
    }

    @Test
    void anEmptyFileHasNoDigests() throws IOException {
        Files.write(path, new byte[0]);
        open(false);

        assertThat(header.pageCount()).isZero();
        assertThat(pages.computeFileDigest()).isEmpty();
        file.requireOriginalUnchanged(pages);
    }

    @Test
    void aFileThatShrankFails() throws IOException {
        open(false);
        Files.write(path, new byte[100]);

        assertChanged(() -> hash(0, 1), "to 100 bytes");
    }

    @Test
    void aFileWrittenInPlaceFails() throws IOException {
        Files.setLastModifiedTime(path, FileTime.fromMillis(1000));
        open(false);
        Files.write(path, content, StandardOpenOption.WRITE);

        assertChanged(() -> hash(0, 1), "after the transfer started");
    }

    @Test
    void aRemovedFileIsStillHashed() throws IOException {
        open(false);
        Files.delete(path);

        hash(0, header.pageCount());
        file.requireOriginalUnchanged(pages);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRewriteThatRestoresTheTimeFailsOnlyIfTheContentDiffers(boolean directory) throws IOException {
        open(directory);
        flush();
        hash(0, header.pageCount());
        rewrite();
        file.requireOriginalUnchanged(pages);

        content[0] ^= 1;
        rewrite();

        assertChanged(() -> file.requireOriginalUnchanged(pages), "changed while it was being sent");
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aStoreToADirtyPageFailsWhetherOrNotAFlushFollows(boolean directory, boolean flushes) throws IOException {
        MappedByteBuffer mapping = mapDirty();
        open(directory);
        hash(0, 1);
        mapping.put(0, (byte) ~content[0]);
        if (flushes) {
            flush();
        }
        hash(1, header.pageCount());

        assertChanged(() -> file.requireOriginalUnchanged(pages), "changed while it was being sent");
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @ValueSource(booleans = {false, true})
    void aStoreAfterTheFlushFails(boolean directory) throws IOException {
        MappedByteBuffer mapping = mapDirty();
        open(directory);
        flush();
        hash(0, header.pageCount());
        mapping.put(0, (byte) ~content[0]);

        assertChanged(() -> file.requireOriginalUnchanged(pages), "was being sent");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheBytesBeforeTheFlushAreReadAgain(boolean directory) throws IOException {
        assumeTrue(FileStatus.tracksMappedWrites(path));
        open(directory);
        hash(0, 1);
        flush();
        hash(1, header.pageCount());

        assertThat(watch.bytesToRecheck()).isEqualTo((long) header.chunkCountOfPage(0) * CHUNK_BYTES);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFlushProvesNothingOnTmpfs() throws IOException {
        Path memory = Path.of("/dev/shm");
        assumeTrue(
                Files.isDirectory(memory) && Files.getFileStore(memory).type().equals("tmpfs"));

        assertThat(FileStatus.tracksMappedWrites(memory)).isFalse();
    }

    private void open(boolean directory) throws IOException {
        SourceContent source = directory
                ? SentDirectory.open(
                                root.resolve("tree"),
                                List.of(),
                                List.of(),
                                List.of(),
                                false,
                                0,
                                Scratch.open(root, "manifest", ""))
                        .content()
                : SourceFile.open(path, FileOpener.SYSTEM);
        header = new TransferHeader(
                new TransferId("s", 1, 1),
                new NodeId("s", 1, "127.0.0.1:1"),
                "file",
                source.sizeBytes(),
                FileMetadata.UNKNOWN,
                CHUNK_BYTES,
                1,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
        watch = new ChangeTrackingReader(source);
        file = TransferFile.original(header, watch, UnpooledByteBufAllocator.DEFAULT);
        pages = new Pages(header);
    }

    private void hash(int firstPage, int endPage) throws IOException {
        for (int page = firstPage; page < endPage; page++) {
            pages.hold(
                    page, pages.encodeFromFingerprints(page, new PageHasher(header, file, page).hashRemainingChunks()));
        }
    }

    private void flush() {
        Instant due = Instant.now().plusMillis(ChangeTrackingReader.FLUSH_DELAY_MILLIS);
        await().until(() -> Instant.now().isAfter(due));
        watch.flush();
    }

    private MappedByteBuffer mapDirty() throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer mapping = channel.map(FileChannel.MapMode.READ_WRITE, 0, content.length);
            mapping.put(0, content[0]);
            return mapping;
        }
    }

    private void rewrite() throws IOException {
        FileTime modified = Files.getLastModifiedTime(path);
        Files.write(path, content, StandardOpenOption.WRITE);
        Files.setLastModifiedTime(path, modified);
    }

    private static void assertChanged(ThrowingCallable call, String how) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.SOURCE_CHANGED))
                .hasMessageContaining(how);
    }
}
