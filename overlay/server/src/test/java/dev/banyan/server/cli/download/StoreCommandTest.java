package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store of a node that does not run. */
@Tag("long")
class StoreCommandTest {
    /** Of "content". */
    private static final String DIGEST = "sha256:ed7002b439e9ac845f22357d822bac1444730fbdb6016d3ec9432297b9ec9f73";

    private static final String URL = "http://host/dist/app.tar";

    @TempDir
    Path directory;

    private final TestConsole console = new TestConsole();
    private ContentCache store;

    @BeforeEach
    void fill() throws IOException {
        Files.writeString(directory.resolve("a.conf"), """
                banyan { name = a, origin.directory = "%s" }
                """.formatted(directory.resolve("content")));
        store = new ContentCache(directory.resolve("content"), 1000);
        keep(DIGEST, "layer", "content");
        keep(URL + " 5 etag \"1\"", "app.tar", "other");
    }

    private void keep(String key, String name, String content) throws IOException {
        store.put(key, content.getBytes(StandardCharsets.UTF_8));
        store.writeLabel(key, name);
    }

    private int run(String... arguments) {
        String[] all = java.util.Arrays.copyOf(arguments, arguments.length + 3);
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[0] = "store";
        all[arguments.length + 1] = "--node";
        all[arguments.length + 2] = directory.resolve("a.conf").toString();
        return console.run(all);
    }

    @Test
    void listShowsEntriesByName() {
        assertThat(run("list")).as(console.err()).isEqualTo(ExitCode.OK);
        assertThat(console.out()).contains("app.tar", "layer", "5 bytes", "7 bytes", DIGEST);
        assertThat(run("list", "--json")).isEqualTo(ExitCode.OK);
        assertThat(console.out()).contains("\"content\":\"" + DIGEST + "\"", "\"whole\":true");
    }

    @Test
    void verifyRemovesCorruptEntries() throws IOException {
        assertThat(run("verify")).as(console.err()).isEqualTo(ExitCode.OK);
        assertThat(console.out()).contains("2 valid, 0 corrupt, 0 without a known digest");
        Files.writeString(store.path(DIGEST), "cantent");
        assertThat(run("verify")).isEqualTo(ExitCode.FAILED);
        assertThat(console.out()).contains("1 valid, 1 corrupt, 0 without");
        assertThat(store.items()).extracting(ContentCache.Item::name).containsExactly("app.tar");
        Files.writeString(store.items().get(0).path(), "Other");
        assertThat(run("verify")).isEqualTo(ExitCode.FAILED);
        assertThat(store.items()).isEmpty();
    }

    @Test
    void removeAcceptsUrlsAndDigests() {
        assertThat(run("remove", "nothing")).isEqualTo(ExitCode.FAILED);
        assertThat(console.err()).contains("no cache entry matches 'nothing'", "banyan store list");
        assertThat(run("remove", URL, DIGEST)).as(console.err()).isEqualTo(ExitCode.OK);
        assertThat(directory.resolve("content")).isEmptyDirectory();
        assertThat(run("list")).isEqualTo(ExitCode.OK);
        assertThat(console.out()).endsWith("the cache is empty\n");
    }
}
