package dev.banyan.overlay.files.release.receive;

import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.DIRECTORY;
import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.FILE;
import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.HARD_LINK;
import static dev.banyan.overlay.files.release.manifest.ManifestEntry.Kind.SYMBOLIC_LINK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.SampleTree;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestIndex;
import dev.banyan.overlay.files.release.manifest.ManifestWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tables that no Banyan writes: nothing is written outside the receive directory, and nothing appears in it. */
class HostileManifestTest {
    private static final ManifestEntry ROOT = entry(DIRECTORY, "", "");

    @TempDir
    private Path temp;

    private Path in;

    @BeforeEach
    void makeDirectories() throws IOException {
        in = Files.createDirectory(temp.resolve("in"));
        Files.createDirectory(temp.resolve("outside"));
        Files.writeString(temp.resolve("outside").resolve("file"), "mine");
    }

    private static ManifestEntry entry(ManifestEntry.Kind kind, String path, String target) {
        return new ManifestEntry(kind, path, 0777, Instant.EPOCH, 0, target, "", "");
    }

    record Table(String what, List<ManifestEntry> entries) {
        static Table of(String what, ManifestEntry... entries) {
            return new Table(what, List.of(entries));
        }

        @Override
        public String toString() {
            return what;
        }
    }

    static Stream<Table> hostile() {
        String up = "../../../../outside";
        return Stream.of(
                Table.of("nothing"),
                Table.of("no directory", entry(FILE, "", "")),
                Table.of("no root", entry(DIRECTORY, "a", "")),
                Table.of("the directory above", ROOT, entry(DIRECTORY, "..", "")),
                Table.of("a file above", ROOT, entry(FILE, "../../../../outside/new", "")),
                Table.of("itself", ROOT, entry(DIRECTORY, ".", "")),
                Table.of("an absolute name", ROOT, entry(FILE, "/tmp/new", "")),
                Table.of("an empty name", ROOT, entry(DIRECTORY, "a", ""), entry(FILE, "a//b", "")),
                Table.of("a zero in a name", ROOT, entry(FILE, "a\0b", "")),
                Table.of("a name that is too long", ROOT, entry(FILE, "a".repeat(256), "")),
                Table.of("a file below a link", ROOT, entry(SYMBOLIC_LINK, "a", up), entry(FILE, "a/new", "")),
                Table.of(
                        "a link and a directory of one name",
                        ROOT,
                        entry(SYMBOLIC_LINK, "a", up),
                        entry(DIRECTORY, "a", "")),
                Table.of(
                        "a directory and a link of one name",
                        ROOT,
                        entry(DIRECTORY, "a", ""),
                        entry(SYMBOLIC_LINK, "a", up),
                        entry(FILE, "a/new", "")),
                Table.of("a name twice", ROOT, entry(FILE, "a", ""), entry(FILE, "a", "")),
                Table.of("names out of order", ROOT, entry(FILE, "b", ""), entry(FILE, "a", "")),
                Table.of("a file in no directory", ROOT, entry(FILE, "a/b", "")),
                Table.of("a file in a file", ROOT, entry(FILE, "a", ""), entry(FILE, "a/b", "")),
                Table.of("a link to nothing", ROOT, entry(SYMBOLIC_LINK, "a", "")),
                Table.of("a hard link to a file above", ROOT, entry(HARD_LINK, "a", up + "/file")),
                Table.of("a hard link to a file elsewhere", ROOT, entry(HARD_LINK, "a", "/etc/passwd")),
                Table.of(
                        "a hard link behind a link",
                        ROOT,
                        entry(SYMBOLIC_LINK, "a", up),
                        entry(HARD_LINK, "b", "a/file")),
                Table.of(
                        "a hard link to a link",
                        ROOT,
                        entry(SYMBOLIC_LINK, "a", up + "/file"),
                        entry(HARD_LINK, "b", "a")),
                Table.of("a hard link to a directory", ROOT, entry(DIRECTORY, "a", ""), entry(HARD_LINK, "b", "a")));
    }

    @ParameterizedTest
    @MethodSource("hostile")
    void isRefused(Table table) throws IOException {
        byte[] bytes = bytes(table.entries());

        assertThatThrownBy(() -> receive(bytes)).isInstanceOf(StoreException.class);

        assertNothingHappened();
    }

    @Test
    @Tag("long")
    void aDamagedTableIsRefusedOrHarmless() throws IOException {
        List<ManifestEntry> entries = new ArrayList<>(List.of(ROOT));
        for (char name = 'a'; name < 'g'; name++) {
            entries.add(entry(DIRECTORY, "" + name, ""));
            entries.add(entry(FILE, name + "/file", ""));
            entries.add(entry(HARD_LINK, name + "/hard", name + "/file"));
            entries.add(entry(SYMBOLIC_LINK, name + "/link", "../../../../../outside"));
        }
        byte[] right = bytes(entries);
        Map<String, String> outside = SampleTree.listing(temp.resolve("outside"));
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            byte[] wrong = right.clone();
            for (int change = 0; change <= random.nextInt(3); change++) {
                wrong[random.nextInt(wrong.length)] = (byte) random.nextInt(256);
            }
            try {
                ManifestIndex.of(
                        (position, length, into) -> into.writeBytes(wrong, (int) position, length), wrong.length, 0);
            } catch (StoreException e) {
                continue;
            }
            try {
                receive(wrong);
            } catch (StoreException e) {
                // Some damage shows when the links are made.
            }
            assertThat(SampleTree.listing(temp.resolve("outside"))).isEqualTo(outside);
        }
    }

    private void receive(byte[] table) throws StoreException {
        String version = HexFormat.of().formatHex(Digests.ofAll(List.of(table)));
        long length = Math.max(1, table.length);
        TransferHeader header = Passage.header("app", length, DirectoryHeader.of(version, length, 0, false));
        IncomingFile store = Destination.of(in, header, Passage.receiver(FileOpener.SYSTEM), FileOpener.SYSTEM)
                .open(true);
        try {
            ByteBuf bytes = Unpooled.wrappedBuffer(table.length == 0 ? new byte[1] : table);
            for (int index = 0; index < header.chunkCount(); index++) {
                store.write(header.chunkOffset(index), bytes.readSlice(header.chunkLength(index)));
            }
            store.finish(header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        } finally {
            store.discard();
        }
    }

    private byte[] bytes(List<ManifestEntry> entries) throws IOException {
        Path file = Files.createTempFile(temp, "table", "");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ManifestWriter writer = new ManifestWriter(channel);
            for (ManifestEntry entry : entries) {
                writer.add(entry);
            }
            writer.finish();
        }
        byte[] bytes = Files.readAllBytes(file);
        Files.delete(file);
        return bytes;
    }

    private void assertNothingHappened() throws IOException {
        assertThat(in).isEmptyDirectory();
        try (Stream<Path> all = Files.list(temp)) {
            assertThat(all).containsExactlyInAnyOrder(in, temp.resolve("outside"));
        }
        assertThat(Files.getAttribute(temp.resolve("outside").resolve("file"), "unix:nlink"))
                .isEqualTo(1);
        assertThat(temp.resolve("outside").resolve("file")).hasContent("mine");
        assertThat(temp.resolve("outside").resolve("new")).doesNotExist();
    }

    @Test
    void aTableThatChangesAfterItWasCheckedIsRefused() throws IOException {
        byte[] right = bytes(List.of(ROOT, entry(FILE, "a", "")));
        byte[] other = bytes(List.of(ROOT, entry(FILE, "b", "")));
        String version = HexFormat.of().formatHex(Digests.ofAll(List.of(right)));
        TransferHeader header =
                Passage.header("app", right.length, DirectoryHeader.of(version, right.length, 0, false));
        IncomingFile store = Destination.of(in, header, Passage.receiver(FileOpener.SYSTEM), FileOpener.SYSTEM)
                .open(true);
        store.write(0, Unpooled.wrappedBuffer(right));

        assertThatThrownBy(() -> store.write(0, Unpooled.wrappedBuffer(other)))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("a different manifest for the same version");

        store.write(0, Unpooled.wrappedBuffer(right));
        store.finish(header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
        assertThat(in.resolve("app").resolve("a")).exists();
    }
}
