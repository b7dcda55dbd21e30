package dev.banyan.overlay.engine.bulk.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedFileTest {
    @TempDir
    Path directory;

    private final WindowsFiles windows = new WindowsFiles();

    /** Refuses to replace a file while a channel that it has opened is open. */
    private static final class WindowsFiles implements FileOpener {
        private final Map<FileChannel, Object> opened = new HashMap<>();
        private final AtomicRenamer replacement =
                new AtomicRenamer(OperatingSystem.WINDOWS, this::rename, Duration.ZERO);
        private Runnable afterRefusal = () -> {};

        @Override
        public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            FileChannel channel = FileChannel.open(path, options, attributes);
            opened.put(channel, key(path));
            return channel;
        }

        @Override
        public AtomicRenamer renamer() {
            return replacement;
        }

        private static Object key(Path path) throws IOException {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        }

        List<FileChannel> channelsOf(Path path) throws IOException {
            Object key = key(path);
            return opened.keySet().stream()
                    .filter(channel -> channel.isOpen() && key.equals(opened.get(channel)))
                    .toList();
        }

        private void rename(Path source, Path target) throws IOException {
            if (Files.exists(target) && !channelsOf(target).isEmpty()) {
                afterRefusal.run();
                throw new AccessDeniedException(target.toString());
            }
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    @Test
    void aRetainedCopyGivesWayOnWindowsAndNeverServesTheNewContent() throws IOException {
        try (Retained first = retain("one", windows);
                Retained second = retain("two", windows)) {
            assertThat(target()).hasContent("two");
            assertThat(read(second.file())).isEqualTo("two");
            assertThatThrownBy(() -> read(first.file()))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.SOURCE_CHANGED))
                    .hasMessageContaining("newer version");
        }
        assertThat(windows.channelsOf(target())).isEmpty();
    }

    @Test
    void aRetainedCopyKeepsItsContentElsewhere() throws IOException {
        try (Retained first = retain("one", FileOpener.SYSTEM);
                Retained second = retain("two", FileOpener.SYSTEM)) {
            assertThat(read(first.file())).isEqualTo("one");
            assertThat(read(second.file())).isEqualTo("two");
        }
    }

    @Test
    void aFileThatIsBeingSentGivesWayOnWindows() throws IOException {
        SourceFile sent = SourceFile.open(Files.writeString(target(), "one"), windows);
        receive("two", windows).close();
        assertThatThrownBy(() -> read(sent)).hasMessageContaining("newer version");
    }

    @Test
    void aBriefReaderIsAwaited() throws IOException {
        SourceFile scanner =
                SourceFile.ofUnlinked(target(), windows.open(Files.writeString(target(), "one"), Set.of()), 3);
        windows.afterRefusal = () -> assertThatCode(scanner::close).doesNotThrowAnyException();
        receive("two", windows).close();
        assertThat(target()).hasContent("two");
    }

    @Test
    void anotherProgramThatKeepsTheFileOpenIsReported() throws IOException {
        try (FileChannel other = windows.open(Files.writeString(target(), "one"), Set.of())) {
            assertThatThrownBy(() -> receive("two", windows))
                    .hasMessageStartingWith("another program has " + target() + " open");
        }
        assertThat(directory.toFile().list()).containsExactly("a");
        assertThat(target()).hasContent("one");
    }

    @Test
    void aFinishedFileIsNeitherLockedNorOpenForWriting() throws IOException {
        try (Retained retained = retain("one", windows);
                FileChannel other = FileChannel.open(target(), StandardOpenOption.WRITE)) {
            assertThat(other.tryLock()).isNotNull();
            assertThat(windows.channelsOf(target()))
                    .singleElement()
                    .satisfies(channel -> assertThatThrownBy(() -> channel.truncate(3))
                            .isInstanceOf(NonWritableChannelException.class));
        }
    }

    @Test
    void aSyncThatSetsTheModificationTimeIsNoChange() throws IOException {
        FileOpener stamping =
                (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options, attributes)) {
                    @Override
                    public void force(boolean metaData) throws IOException {
                        Files.setLastModifiedTime(path, FileTime.fromMillis(1000));
                    }
                };
        try (Retained retained = retain("one", stamping)) {
            assertThat(read(retained.file())).isEqualTo("one");
        }
    }

    private record Retained(IncomingFile file) implements Closeable {
        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    private Retained retain(String text, FileOpener opener) throws IOException {
        return new Retained(receive(text, opener));
    }

    private Path target() {
        return directory.resolve("a");
    }

    private IncomingFile receive(String text, FileOpener opener) throws IOException {
        IncomingFile file = IncomingFile.open(
                directory, "a", text, text.length(), text.length(), opener, DiskBudget.withoutLimits());
        try {
            file.write(0, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
            file.finish(FileMetadata.UNKNOWN, CommitListener.NONE, CommitGuard.ALWAYS);
            return file;
        } catch (StoreException e) {
            file.discard();
            throw e;
        }
    }

    private static String read(ChunkFile file) throws IOException {
        ByteBuf bytes = Unpooled.buffer(3);
        file.read(0, 3, bytes);
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
