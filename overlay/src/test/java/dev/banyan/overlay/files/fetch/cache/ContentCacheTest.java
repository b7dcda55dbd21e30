package dev.banyan.overlay.files.fetch.cache;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.base.text.CapturedLog;
import dev.banyan.overlay.engine.bulk.disk.ChunkChecksums;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContentCacheTest {
    @TempDir
    Path directory;

    @RegisterExtension
    final CapturedLog log = new CapturedLog(ContentCache.class);

    private final List<String> removed = new ArrayList<>();
    private final DiskBudget budget = DiskBudget.withoutLimits();
    private Predicate<Path> busy = path -> false;
    private ContentCache store;

    @BeforeEach
    void fill() throws IOException {
        store = new ContentCache(directory.resolve("content"), 100, budget);
        store.space().add(new CacheSpace.User() {
            @Override
            public boolean isInUse(Path file) {
                return busy.test(file);
            }

            @Override
            public void evicted(String key) {
                removed.add(key);
            }
        });
        assertThat(reserve("new", 0, path -> false)).isEmpty();
        for (int i = 1; i <= 3; i++) {
            store.writeLabel("key " + i, "file");
            Path file = Files.write(store.path("key " + i), new byte[30]);
            Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(null, FileTime.fromMillis(i), null);
        }
    }

    private boolean has(String key) {
        return store.find(key).equals(Optional.of(new ContentCache.CompleteEntry(store.path(key), 30)));
    }

    @Test
    void aRepeatedTransferLeavesNoUnsyncedFileInACompleteEntry() throws IOException {
        List<Path> synced = new ArrayList<>();
        ContentCache cache =
                new ContentCache(store.directory(), 100, DiskBudget.withoutLimits(), (path, options, attributes) -> {
                    synced.add(path);
                    return FileChannel.open(path, options, attributes);
                });
        cache.put("key 1", new byte[30]);
        Path entry = cache.path("key 1");
        Object label = Files.getAttribute(CacheLabels.labelFileOf(entry), "fileKey");
        CachedFile content = cache.open("key 1", () -> {});

        cache.storeDigests("new", content.verifiedFile());
        assertThat(synced).isEmpty();
        cache.writeLabel("key 1", "file");
        cache.storeDigests("key 1", content.verifiedFile());
        content.close();

        assertThat(synced).contains(Path.of(DigestFile.of(entry) + AtomicFile.TEMPORARY_SUFFIX));
        assertThat(Files.getAttribute(CacheLabels.labelFileOf(entry), "fileKey"))
                .isEqualTo(label);
        assertThat(cache.items())
                .filteredOn(item -> item.path().equals(entry))
                .singleElement()
                .satisfies(item -> assertThat(cache.checkIntegrity(item)).isEqualTo(ContentCache.Integrity.RIGHT));
    }

    @Test
    void whatWasNotUsedForLongestGoesFirst() {
        assertThat(has("key 1")).isTrue();
        assertThat(reserve("new", 20, path -> false)).isEmpty();
        assertThat(has("key 2")).isFalse();
        assertThat(has("key 1")).isTrue();
        assertThat(has("key 3")).isTrue();
        assertThat(removed).containsExactly("key 2");
    }

    @Test
    void releasesRoomWhileAnotherThreadWaitsForTheDisk() {
        reserve("other", 20, path -> {
            assertThat(CompletableFuture.runAsync(() -> store.space().release("new")))
                    .succeedsWithin(SOON);
            return false;
        });
        assertThat(has("key 1")).isFalse();
    }

    @Test
    void whatIsInUseStays() {
        assertThat(reserve("new", 60, path -> path.equals(store.path("key 1")))).isEmpty();
        assertThat(has("key 1")).isTrue();
        assertThat(has("key 2")).isFalse();
        assertThat(has("key 3")).isFalse();
        assertThat(reserve("new", 80, path -> true).orElseThrow()).contains("banyan.origin.limit");
    }

    @Test
    void whatComesInHasItsRoomBeforeItIsThere() throws IOException {
        assertThat(reserve("first", 60, path -> false)).isEmpty();
        assertThat(reserve("second", 60, path -> false).orElseThrow()).contains("no room");
        assertThat(reserve("second", 40, path -> false)).isEmpty();
        assertThat(removed).hasSize(3);

        // A part of it is there by now, and somebody else asks for the same.
        Files.write(store.directory().resolve("." + store.path("first").getFileName() + ".part"), new byte[50]);
        assertThat(reserve("first", 60, path -> true)).isEmpty();
        store.space().release("second");
        assertThat(reserve("third", 40, path -> true)).isEmpty();
    }

    @Test
    void contentThatIsLongerThanAllThatIsKeptIsRefusedAndNothingGoes() {
        assertThat(reserve("new", 101, path -> false).orElseThrow()).contains("101 bytes");
        assertThat(has("key 1")).isTrue();
    }

    @Test
    void theBudgetEvictsOnlyEntriesThatAreNotInUse() throws IOException {
        Path foreign = Files.write(store.directory().resolve("notes.txt"), new byte[30]);
        busy = store.path("key 2")::equals;

        assertThat(budget.prune(Set.of(StorageKind.CACHE), false).count()).isEqualTo(2);

        assertThat(removed).containsExactly("key 1", "key 3");
        assertThat(has("key 2")).isTrue();
        assertThat(foreign).exists();
    }

    private Optional<String> reserve(String key, long bytes, Predicate<Path> isInUse) {
        busy = isInUse;
        return store.space().reserve(key, key, bytes);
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageIsFoundWithAndWithoutStoredChecksums(boolean hasChecksums) throws IOException {
        sealSevenZeros(hasChecksums);
        assertThat(DigestFile.of(store.path("tag"))).hasSize(hasChecksums ? 60 : 52);
        CachedFile file = store.open("tag", () -> removed.add("tag"));
        file.verify();

        Files.write(store.path("tag"), new byte[] {0, 0, 0, 1, 0, 0, 0});

        assertThatIOException().isThrownBy(file::verify).withMessageContaining("corrupt");
        assertThat(removed).containsExactly("tag");
        file.close();
    }

    @Test
    void aReadTrustsTheStoredChecksumButACheckDoesNot() throws IOException {
        sealSevenZeros(true);
        Path digests = DigestFile.of(store.path("tag"));
        byte[] stored = Files.readAllBytes(digests);
        stored[20] ^= 1;
        Files.write(digests, stored);

        CachedFile file = store.open("tag", () -> {});
        file.verify();
        file.close();

        assertThat(store.items())
                .filteredOn(item -> item.path().equals(store.path("tag")))
                .singleElement()
                .satisfies(item -> assertThat(store.checkIntegrity(item)).isEqualTo(ContentCache.Integrity.WRONG));
    }

    /** The digests of seven zeros as release 0.3.0 stores them, and what later formats append. */
    @ParameterizedTest
    @CsvSource({"'', false", "000000029d6cdf7e, true", "000000039d6cdf7e, false"})
    void digestsOfEveryFormatAreReadAndBeginWithFormatOne(String appended, boolean hasChecksum) throws IOException {
        sealSevenZeros(true);
        Path digests = DigestFile.of(store.path("tag"));
        String first = "424e5944" + "00000001" + "00040000" + "0000000000000007"
                + "837885c8f8091aeaeb9ec3c3f85a6ff470a415e610b8ba3e49f9b33c9cf9d619";
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(digests))).isEqualTo(first + "000000029d6cdf7e");
        Files.write(digests, HexFormat.of().parseHex(first + appended));

        CachedFile file = store.open("tag", () -> {});

        assertThat(file.readAll()).isEqualTo(new byte[7]);
        assertThat(file.verifiedFile().digests().checksum(0).isPresent()).isEqualTo(hasChecksum);
        file.close();
    }

    private void sealSevenZeros(boolean hasChecksums) throws IOException {
        store.put("tag", new byte[7]);
        ChunkChecksums checksums = new ChunkChecksums();
        if (hasChecksums) {
            checksums.put(0, Unpooled.wrappedBuffer(new byte[7]));
        }
        CachedFile file = store.open("tag", () -> {});
        store.storeDigests(
                "tag",
                new VerifiedFile(file, 7, file.verifiedFile().chunkBytes(), file.verifiedFile()::digest, checksums));
        file.close();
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
