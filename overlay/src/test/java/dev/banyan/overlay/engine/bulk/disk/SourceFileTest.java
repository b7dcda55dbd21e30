package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceFileTest {
    private static final int CHUNK_BYTES = 16;
    private static final byte[] CONTENT = new byte[300 * CHUNK_BYTES + 5];

    static {
        new Random(1).nextBytes(CONTENT);
    }

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);

    @TempDir
    Path directory;

    private Path path;
    private SourceFile source;

    @BeforeEach
    void open() throws IOException {
        path = Files.write(directory.resolve("a"), CONTENT);
        Files.setLastModifiedTime(path, FileTime.fromMillis(1_000));
        source = SourceFile.open(path, FileOpener.SYSTEM);
    }

    @AfterEach
    void close() throws IOException {
        source.close();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void readsEveryChunkAndTheShorterLastOne() throws IOException {
        assertThat(source.sizeBytes()).isEqualTo(CONTENT.length);
        assertThat(chunk(7)).isEqualTo(Arrays.copyOfRange(CONTENT, 7 * CHUNK_BYTES, 8 * CHUNK_BYTES));
        assertThat(chunk(300)).isEqualTo(Arrays.copyOfRange(CONTENT, 300 * CHUNK_BYTES, CONTENT.length));
    }

    @Test
    void aFileThatShrankIsAClearFailure() throws IOException {
        Files.write(path, Arrays.copyOf(CONTENT, 100), StandardOpenOption.TRUNCATE_EXISTING);
        assertChanged(() -> chunk(0), "from " + CONTENT.length + " to 100 bytes");
    }

    @Test
    void aFileThatGrewIsAClearFailure() throws IOException {
        Files.write(path, new byte[1], StandardOpenOption.APPEND);
        assertChanged(() -> chunk(0), "to " + (CONTENT.length + 1));
    }

    @Test
    void aFileWrittenInPlaceIsAClearFailure() throws IOException {
        Files.write(path, CONTENT, StandardOpenOption.WRITE);
        assertChanged(() -> chunk(256), "after the transfer started");
    }

    @Test
    void aFileRemovedOrReplacedMeanwhileIsSentAsItWas() throws IOException {
        Path other = Files.writeString(directory.resolve("b"), "something else");
        Files.move(other, path, StandardCopyOption.REPLACE_EXISTING);
        assertThat(chunk(1)).isEqualTo(Arrays.copyOfRange(CONTENT, CHUNK_BYTES, 2 * CHUNK_BYTES));
        Files.delete(path);
        assertThat(chunk(0)).isEqualTo(Arrays.copyOf(CONTENT, CHUNK_BYTES));
    }

    @Test
    void whatIsNotARegularFileIsRefusedWithTheReason() {
        assertThatThrownBy(() -> SourceFile.open(directory, FileOpener.SYSTEM))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("not a regular file");
        assertThatThrownBy(() -> SourceFile.open(directory.resolve("none"), FileOpener.SYSTEM))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("does not exist");
    }

    @Test
    void aLinkThatLeadsNowhereIsNamedWithItsTarget() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("gone"));
        assertThatThrownBy(() -> SourceFile.open(link, FileOpener.SYSTEM))
                .hasMessageContaining("it is a link to gone, which does not exist");
    }

    @Test
    void aNameThatCameWithoutSomeOfItsBytesIsNotCalledMissing() {
        assertThatThrownBy(() -> SourceFile.open(directory.resolve("\uFFFDbung.pdf"), FileOpener.SYSTEM))
                .hasMessageContaining("not valid UTF-8")
                .hasMessageContaining("banyan send - --name");
    }

    /** Such files say that they have 0 bytes, or one page of memory. */
    @ParameterizedTest
    @ValueSource(strings = {"/proc/version", "/sys/kernel/notes", "/sys/kernel/fscaps"})
    void aFileThatTheSystemMakesWhileItIsReadHasTheContentThatOthersRead(Path made) throws IOException {
        Assumptions.assumeTrue(Files.isReadable(made), "only Linux has it");
        SourceFile file = SourceFile.open(made, FileOpener.SYSTEM);
        assertThat(file.readAll()).isNotEmpty().isEqualTo(Files.readAllBytes(made));
        file.checkUnchanged();
        file.close();
    }

    @Test
    void aFileThatTheNodesUserMayNotReadIsRefusedWithTheReason() {
        FileOpener denied = (file, options, attributes) -> {
            throw new AccessDeniedException(file.toString());
        };
        assertThatThrownBy(() -> SourceFile.open(path, denied))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("has no read permission");
    }

    private byte[] chunk(int index) throws IOException {
        int position = index * CHUNK_BYTES;
        ByteBuf chunk = allocator.directBuffer();
        try {
            source.read(position, Math.min(CHUNK_BYTES, CONTENT.length - position), chunk);
            byte[] bytes = new byte[chunk.readableBytes()];
            chunk.readBytes(bytes);
            return bytes;
        } finally {
            chunk.release();
        }
    }

    private static void assertChanged(ThrowingCallable call, String how) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(Kind.SOURCE_CHANGED))
                .hasMessageContaining(how);
    }
}
