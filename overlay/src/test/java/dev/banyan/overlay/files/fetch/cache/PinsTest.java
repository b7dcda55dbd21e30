package dev.banyan.overlay.files.fetch.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cache of 1,000 bytes, and entries of 300. */
class PinsTest {
    @TempDir
    Path directory;

    private ContentCache cache;

    @BeforeEach
    void open() {
        cache = new ContentCache(directory, 1000);
    }

    private static Pins.Pin set(String name, String version, String... keys) {
        return new Pins.Pin(name, version, Stream.of(keys).collect(Collectors.toMap(StoredName::of, key -> 300L)));
    }

    private void pin(String name, String version, String... keys) throws IOException {
        cache.pins().pin(set(name, version, keys), false, false);
    }

    private void download(String... keys) throws IOException {
        for (String key : keys) {
            assertThat(cache.space().reserve(key, key, 300)).isEmpty();
            cache.put(key, new byte[300]);
            cache.space().release(key);
        }
    }

    @Test
    void pinnedEntriesOutlastOtherDownloadsAndARestart() throws IOException {
        pin("app", "", "a", "b");
        download("a", "b", "c");
        open();
        download("d", "e");

        assertThat(Stream.of("a", "b", "c", "d", "e").filter(cache::has)).containsExactly("a", "b", "e");
        assertThat(cache.space().items())
                .filteredOn(item -> item.removal().isEmpty())
                .hasSize(2);
        assertThat(cache.space().reserve("f", "f", 500).orElseThrow()).contains("600 pinned bytes");
        assertThat(cache.space().fitsLimit("f", 500)).isFalse();
    }

    @Test
    void aSharedEntryCountsOnceAndStaysUntilItsLastPinIsRemoved() throws IOException {
        pin("app", "", "base", "a");
        pin("web", "", "base", "w");
        download("base", "a", "w");
        assertThat(cache.pins().unpin("app")).isTrue();
        open();
        download("x", "y");

        assertThat(Stream.of("base", "a", "w").filter(cache::has)).containsExactly("base", "w");
        assertThat(cache.pins().unpin("app")).isFalse();
    }

    @Test
    void aNewVersionReplacesTheSetAndTheSameVersionExtendsIt() throws IOException {
        pin("app", "1", "a", "b", "c");
        pin("app", "2", "d");
        pin("app", "2", "e");
        download("d");

        assertThat(cache.pins().list("")).containsExactly(new Pins.Summary("app", "2", 2, 600, 300));
    }

    @Test
    void aRefusalStatesTheSizesAndKeepsTheEarlierSet() throws IOException {
        pin("app", "", "a");
        pin("web", "", "w", "x");

        assertThatThrownBy(() -> pin("app", "", "b", "c"))
                .hasMessageContainingAll("needs 600 bytes beside 600 bytes", "900 bytes", "banyan pin remove");
        assertThat(cache.pins().nameOfPinContaining(cache.path("a"))).contains("app");
    }

    @Test
    void theSameEntriesCannotBePinnedUnderEverMoreNames() throws IOException {
        Map<String, Long> entries = IntStream.range(0, 70_000)
                .boxed()
                .collect(Collectors.toMap(number -> StoredName.of(number.toString()), number -> 0L));
        cache.pins().pin(new Pins.Pin("a", "", entries), false, false);
        cache.pins().pin(new Pins.Pin("b", "", entries), false, false);

        assertThatThrownBy(() -> cache.pins().pin(new Pins.Pin("c", "", entries), false, false))
                .hasMessageContaining("200000 in all");
    }

    @Test
    void aDryRunPinsNothing() throws IOException {
        assertThat(cache.pins().pin(set("app", "", "a"), false, true)).isEqualTo(30);
        open();

        assertThat(cache.pins().list("")).isEmpty();
    }

    @Test
    void readsFormatOneBesideADamagedFile() throws IOException {
        Path pins = Files.createDirectory(directory.resolve("pins"));
        Files.writeString(pins.resolve(Sha256.hex("my app")), "format 1\nmy app\nv\n" + StoredName.of("a") + " 7\n");
        Files.writeString(pins.resolve(Sha256.hex("other")), "format 1\n");
        open();

        assertThat(cache.pins().list("my")).containsExactly(new Pins.Summary("my app", "v", 1, 7, 7));
    }

    @Test
    void rejectsNamesAndEntriesThatCouldNotBeStored() {
        assertThatThrownBy(() -> set("a\nb", "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Pins.Pin("a", "", Map.of("../x", 1L)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
