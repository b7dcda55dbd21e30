package dev.banyan.overlay.fetch.cache;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.banyan.overlay.durable.AtomicFile;
import dev.banyan.overlay.warning.CapturedLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentCacheTest {
    @TempDir
    Path directory;

    @RegisterExtension
    final CapturedLog log = new CapturedLog(ContentCache.class);

    private final List<String> removed = new ArrayList<>();
    private ContentCache store;

    @BeforeEach
    void fill() throws IOException {
        store = new ContentCache(directory.resolve("content"), 100);
        assertThat(store.space().reserve("new", 0, path -> false, removed::add)).isEmpty();
        for (int i = 1; i <= 3; i++) {
            store.label("key " + i, "file");
            Path file = Files.write(store.path("key " + i), new byte[30]);
            Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(null, FileTime.fromMillis(i), null);
        }
    }

    private boolean has(String key) {
        return store.find(key).equals(Optional.of(new ContentCache.Kept(store.path(key), 30)));
    }

    @Test
    void aRepeatedTransferLeavesNoUnsyncedFileInACompleteEntry() throws IOException {
        List<Path> synced = new ArrayList<>();
        ContentCache cache = new ContentCache(store.directory(), 100, (path, options, attributes) -> {
            synced.add(path);
            return FileChannel.open(path, options, attributes);
        });
        cache.put("key 1", new byte[30]);
        Path entry = cache.path("key 1");
        Object label = Files.getAttribute(CacheLabels.of(entry), "fileKey");
        CachedFile content = cache.open("key 1", () -> {});

        cache.seal("new", content.verified());
        assertThat(synced).isEmpty();
        cache.label("key 1", "file");
        cache.seal("key 1", content.verified());
        content.close();

        assertThat(synced).contains(Path.of(DigestFile.of(entry) + AtomicFile.TEMPORARY_SUFFIX));
        assertThat(Files.getAttribute(CacheLabels.of(entry), "fileKey")).isEqualTo(label);
        assertThat(cache.items())
                .filteredOn(item -> item.path().equals(entry))
                .singleElement()
                .satisfies(item -> assertThat(cache.check(item)).isEqualTo(ContentCache.Check.RIGHT));
    }

    @Test
    void whatWasNotUsedForLongestGoesFirst() {
        assertThat(has("key 1")).isTrue();
        assertThat(store.space().reserve("new", 20, path -> false, removed::add))
                .isEmpty();
        assertThat(has("key 2")).isFalse();
        assertThat(has("key 1")).isTrue();
        assertThat(has("key 3")).isTrue();
        assertThat(removed).containsExactly("key 2");
    }

    @Test
    void releasesRoomWhileAnotherThreadWaitsForTheDisk() {
        store.space()
                .reserve(
                        "other",
                        20,
                        path -> false,
                        key -> assertThat(CompletableFuture.runAsync(
                                        () -> store.space().release("new")))
                                .succeedsWithin(SOON));
        assertThat(has("key 1")).isFalse();
    }

    @Test
    void whatIsInUseStays() {
        assertThat(store.space().reserve("new", 60, path -> path.equals(store.path("key 1")), removed::add))
                .isEmpty();
        assertThat(has("key 1")).isTrue();
        assertThat(has("key 2")).isFalse();
        assertThat(has("key 3")).isFalse();
        assertThat(store.space().reserve("new", 80, path -> true, removed::add).orElseThrow())
                .contains("banyan.origin.limit");
    }

    @Test
    void whatComesInHasItsRoomBeforeItIsThere() throws IOException {
        assertThat(store.space().reserve("first", 60, path -> false, removed::add))
                .isEmpty();
        assertThat(store.space()
                        .reserve("second", 60, path -> false, removed::add)
                        .orElseThrow())
                .contains("no room");
        assertThat(store.space().reserve("second", 40, path -> false, removed::add))
                .isEmpty();
        assertThat(removed).hasSize(3);

        // A part of it is there by now, and somebody else asks for the same.
        Files.write(store.directory().resolve("." + store.path("first").getFileName() + ".part"), new byte[50]);
        assertThat(store.space().reserve("first", 60, path -> true, removed::add))
                .isEmpty();
        store.space().release("second");
        assertThat(store.space().reserve("third", 40, path -> true, removed::add))
                .isEmpty();
    }

    @Test
    void contentThatIsLongerThanAllThatIsKeptIsRefusedAndNothingGoes() {
        assertThat(store.space()
                        .reserve("new", 101, path -> false, removed::add)
                        .orElseThrow())
                .contains("101 bytes");
        assertThat(has("key 1")).isTrue();
    }

    @Test
    void aFullDiskEvictsBeforeTheLimitIsReachedButNotInVain() throws IOException {
        Path foreign = Files.write(store.directory().resolve("notes.txt"), new byte[30]);
        long metadata = 64 * 1024;
        assertThat(store.space()
                        .reserve("new", 10, OptionalLong.of(0), path -> false, removed::add)
                        .orElseThrow())
                .contains("banyan.origin.directory");
        assertThat(removed).isEmpty();
        assertThat(store.space().reserve("new", 10, OptionalLong.of(metadata), path -> false, removed::add))
                .isEmpty();
        assertThat(removed).containsExactly("key 1");
        assertThat(foreign).exists();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntryThatAPowerLossLeftEmptyIsEvictedWithoutAWarning(boolean digests) throws IOException {
        store.put("tag", new byte[7]);
        Files.write(digests ? DigestFile.of(store.path("tag")) : store.path("tag"), new byte[0]);

        assertThatIOException().isThrownBy(() -> store.open("tag", () -> removed.add("tag")));

        assertThat(removed).containsExactly("tag");
        assertThat(log.warnings()).isEmpty();
        assertThat(log.infos()).singleElement().asString().contains("had not reached the disk");
    }

    @Test
    void aDamagedEntryIsEvictedWithAWarning() throws IOException {
        store.put("tag", new byte[7]);
        Files.write(store.path("tag"), new byte[6]);

        assertThatIOException().isThrownBy(() -> store.open("tag", () -> {}));

        assertThat(log.warnings()).singleElement().asString().contains("6 bytes instead of 7");
    }

    @Test
    void shortContentTakesThePlaceOfWhatWasThere() throws IOException {
        store.put("tag", new byte[7]);
        store.put("tag", new byte[3]);
        assertThat(store.find("tag").orElseThrow().bytes()).isEqualTo(3);
        assertThat(store.find("other")).isEmpty();
    }
}
