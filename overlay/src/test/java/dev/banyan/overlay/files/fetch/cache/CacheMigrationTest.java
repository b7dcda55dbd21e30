package dev.banyan.overlay.files.fetch.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.files.fetch.origin.core.SharingRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries as cache format 1 has them: the content, and a label of two lines. */
class CacheMigrationTest {
    private static final SharingRules RULES = OriginSettings.defaults().http().sharing();
    /** Of "content". */
    private static final String DIGEST = "sha256:ed7002b439e9ac845f22357d822bac1444730fbdb6016d3ec9432297b9ec9f73";

    /** Its entity tag is the MD5 of "content". */
    private static final String PLAIN = "http://host/a 7 etag \"9a0364b9e99bb480dd25e1f0284c8555\"";

    @TempDir
    Path directory;

    private ContentCache store;

    @BeforeEach
    void open() {
        store = new ContentCache(directory, 1000);
    }

    private Path write(String key, String content) throws IOException {
        Path file = Files.writeString(store.path(key), content);
        Files.write(directory.resolve("." + file.getFileName() + ".label"), List.of(key, "name"));
        return file;
    }

    private byte[] read(String key) throws StoreException {
        CachedFile file = store.open(key, () -> {});
        try {
            return file.readAll();
        } finally {
            file.close();
        }
    }

    @Test
    void anEntryGetsItsDigestsOnFirstUseAndIsVerifiedFromThenOn() throws IOException {
        Path file = write(PLAIN, "content");
        CacheMigration.upgradeKeys(store, RULES);
        assertThat(store.checkIntegrity(store.items().get(0))).isEqualTo(ContentCache.Integrity.UNKNOWN);
        assertThat(read(PLAIN)).asString().isEqualTo("content");

        Files.writeString(file, "cantent");
        assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining("corrupt");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void digestsThatHaveGoneAreNotComputedAgainFromWhatIsThere() throws IOException {
        Path file = write(PLAIN, "content");
        read(PLAIN);
        Files.delete(DigestFile.of(file));
        assertThatThrownBy(() -> read(PLAIN)).isInstanceOf(StoreException.class);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void anEntryWhoseKeyIsADigestIsComparedWithIt() throws IOException {
        write(DIGEST, "cantent");
        assertThatThrownBy(() -> read(DIGEST)).hasMessageContaining("not " + DIGEST);
        write(DIGEST, "content");
        assertThat(read(DIGEST)).asString().isEqualTo("content");
    }

    @Test
    void anEntryWithAQueryIsKeptUnderAKeyThatDoesNotShowIt() throws IOException {
        String key = "http://host/a?private_token=secret 7 etag \"" + DIGEST.replace("sha256:", "") + "\"";
        Path file = write(key, "content");
        Files.writeString(directory.resolve("." + file.getFileName() + ".0123456789abcdef.state"), key);
        CacheMigration.upgradeKeys(store, RULES);
        CacheMigration.upgradeKeys(store, RULES);

        assertThat(store.files()).allSatisfy(path -> assertThat(path).content().doesNotContain("secret"));
        assertThat(read(RULES.upgradeKey(key))).asString().isEqualTo("content");
    }

    @Test
    void aDownloadThatCannotBeVerifiedIsEvicted() throws IOException {
        for (String key : List.of(PLAIN, "http://host/a 7 etag \"1\"")) {
            write(key, "cantent");

            assertThatThrownBy(() -> read(key)).hasMessageContaining("cannot be verified");
            assertThat(directory).isEmptyDirectory();
        }
    }
}
